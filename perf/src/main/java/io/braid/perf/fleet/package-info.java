/**
 * Measures Braid and Apache Kafka under a fleet of devices, which write single small records to up to millions of
 * partitions. Start with {@link io.braid.perf.fleet.FleetCommand}; {@code FleetRun} contains the scenarios. The client
 * is single-threaded, builds its own requests, and needs six bytes per partition.
 *
 * <p>{@code liveBytes} is the size of all replicas of the batches that have neither expired nor been superseded.
 * {@code retainedBytes} also counts the expired batches that an active partition keeps for up to {@code segment.ms}.
 * {@code heapAfterGcBytes} is that of the largest node, and {@code worstP99Ms} that of the worst 10-second window.
 * {@code killedReadyMs} ends when 200 random partitions have accepted a write, and {@code failoverMs} when 1,000
 * offsets have been read back. The soak's growth fields are trends over its last two thirds.
 */
package io.braid.perf.fleet;
