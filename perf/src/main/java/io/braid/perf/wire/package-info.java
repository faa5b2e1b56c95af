/**
 * Raw Kafka requests over blocking connections, for workloads in which a client library would be the bottleneck:
 * batches for many partitions in one request, and heartbeats of many members. Works with any Kafka-compatible broker.
 * Start with {@link io.braid.perf.wire.Connection}.
 */
package io.braid.perf.wire;
