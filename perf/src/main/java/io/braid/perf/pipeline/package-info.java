/**
 * Measures the path from a producer to consumer groups at several partition counts. {@link
 * io.braid.perf.pipeline.PipelineCommand} starts the nodes, and {@link io.braid.perf.pipeline.PipelineClientsCommand} runs
 * a scenario in another process.
 *
 * <p>Braid runs with its own clients, and Kafka with kafka-clients, whose {@code firstRecordMs} includes the classic
 * protocol's initial rebalance delay of 3 s. A {@code MaxMs} field is the highest latency from an event until the
 * groups have caught up, and can vary by a heartbeat interval. {@code speedOfView} compares the faster of two passes,
 * including the join. The ratios in a summary line refer to the smallest size.
 */
package io.braid.perf.pipeline;
