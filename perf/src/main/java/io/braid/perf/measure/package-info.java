/**
 * Code shared by the tools: the load driver, result lines, process statistics, latency histograms, and adapters for both client
 * libraries. Start with {@link io.braid.perf.measure.Benchmark} and {@link io.braid.perf.measure.load.LoadProducer}. This
 * package depends on no tool.
 */
package io.braid.perf.measure;
