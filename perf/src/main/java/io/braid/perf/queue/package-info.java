/**
 * Benchmarks of share groups. Read {@code QueueCommand} first. The main thread writes, and each worker has a thread.
 *
 * <p>{@code recordsPerS} and {@code cpuMicrosPerRecord} cover draining a backlog, but not writing it. {@code p99Ms}
 * runs from a single record's scheduled write to its delivery. The other tenants' latency is measured without a backlog
 * ({@code aloneP99Ms}), just after one tenant has written it ({@code onsetP99Ms}), and in the next period
 * ({@code besideP99Ms}).
 */
package io.braid.perf.queue;
