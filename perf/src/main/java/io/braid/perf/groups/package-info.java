/**
 * Group coordinator benchmarks. They use only the Kafka protocol, so they run against both Braid and Apache Kafka.
 * Start with {@link io.braid.perf.groups.CommitsCommand}.
 */
package io.braid.perf.groups;
