/**
 * Benchmarks of the stream listener. Start with {@link io.braid.perf.streams.StreamsCommand}. One event loop owns all
 * connections, so that the load generator uses at most one core.
 */
package io.braid.perf.streams;
