/** Benchmarks of share groups. Read {@code QueueCommand} first. The main thread writes, and each worker has a thread. */
package io.braid.perf.queue;
