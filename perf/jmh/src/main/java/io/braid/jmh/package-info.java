/**
 * Benchmarks of the code that handles every record, request or heartbeat. {@code perf/jmh/run.sh} runs them, and
 * {@link io.braid.jmh.AllocationCounter} counts their allocations.
 *
 * <p>Read {@link io.braid.jmh.HotPaths} first. A benchmark of package-private code is declared in that code's package,
 * within this module.
 */
package io.braid.jmh;
