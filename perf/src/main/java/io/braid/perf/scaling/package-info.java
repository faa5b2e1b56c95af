/**
 * Measures how Braid and Apache Kafka scale with the partition count: the time and memory needed to create, fill and
 * describe partitions, to restart and to fail over. Start with {@link io.braid.perf.scaling.PartitionsCommand}.
 * Everything runs on the command's thread unless a class states otherwise.
 *
 * <p>{@code createMs} covers the create requests, and {@code createdMs} ends when 100 random partitions have accepted a
 * write. A restart's {@code ReadyLineMs} ends at the node's ready line, and its {@code ReadyMs} when a new producer has
 * written to 200 random partitions. The {@code lostGap} fields are the longest gaps between acknowledgments on the
 * killed node's partitions, and the {@code otherGap} fields cover the other partitions.
 */
package io.braid.perf.scaling;
