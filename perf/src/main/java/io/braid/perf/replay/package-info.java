/**
 * A load generator that replays pre-encoded requests, and a minimal server that shows the machine's limit.
 *
 * <p>{@code --batch}, {@code mbPerS} and {@code cpuSecondsPerGb} refer to uncompressed bytes, and {@code --gb} and
 * {@code wireMbPerS} to compressed bytes. A {@code jitPercentOfCpu} above 10 means that the broker needs a longer
 * warm-up.
 */
package io.braid.perf.replay;
