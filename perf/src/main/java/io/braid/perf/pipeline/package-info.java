/**
 * Measures the path from a producer to consumer groups at several partition counts. {@link
 * io.braid.perf.pipeline.PipelineCommand} starts the nodes, and {@link io.braid.perf.pipeline.PipelineClientsCommand} runs
 * a scenario in another process.
 */
package io.braid.perf.pipeline;
