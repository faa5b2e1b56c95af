/**
 * Code shared by the tools: the load driver, result lines, process statistics, latency histograms, and adapters for both client
 * libraries. Start with {@link io.braid.perf.measure.ResultLine} and {@link io.braid.perf.measure.LoadProducer}. This
 * package depends on no tool.
 */
package io.braid.perf.measure;
