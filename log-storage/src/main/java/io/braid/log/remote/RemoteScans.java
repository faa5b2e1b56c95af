package io.braid.log.remote;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.protocol.runtime.NodeClock;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs the reads that cannot resume after a {@link NotCachedException}, on threads that may wait for the object store.
 * The threads exit when idle. Thread-safe.
 */
public final class RemoteScans {
    private static final int THREADS = 16;
    private static final int MAX_QUEUED = 1024;

    private final NodeClock clock;
    private final Executor pool;

    public RemoteScans(NodeRuntime runtime) {
        this.clock = runtime;
        this.pool = runtime.pool("braid-archive-scan", THREADS, 1, new LinkedBlockingQueue<>(MAX_QUEUED));
    }

    /**
     * Runs a task whose waits fail with {@link SegmentDeletedException} after a timeout, which includes the time in the
     * queue. Returns false if the queue is full.
     */
    public boolean tryRun(long timeoutMs, Runnable task) {
        long deadlineNs = clock.nowNs() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        try {
            pool.execute(() -> {
                RemoteWaits waits = RemoteWaits.allow(() -> clock.nowNs() - deadlineNs >= 0);
                try (waits) {
                    task.run();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
