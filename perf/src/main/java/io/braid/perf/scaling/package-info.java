/**
 * Measures how Braid and Apache Kafka scale with the partition count: the time and memory needed to create, fill and
 * describe partitions, to restart and to fail over. Start with {@link io.braid.perf.scaling.PartitionsCommand}.
 * Everything runs on the command's thread unless a class states otherwise.
 */
package io.braid.perf.scaling;
