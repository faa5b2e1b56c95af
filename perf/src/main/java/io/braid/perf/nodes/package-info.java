/**
 * Starts, stops and kills local Braid and Apache Kafka processes, and diagnoses their failures. Start with
 * {@link io.braid.perf.nodes.Testbed}. Used by one thread unless a method states otherwise.
 */
package io.braid.perf.nodes;
