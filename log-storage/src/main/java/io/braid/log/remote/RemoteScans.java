package io.braid.log.remote;

import io.braid.log.disk.SegmentDeletedException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the reads that cannot resume after a {@link NotCachedException}, on threads that may wait for the object store.
 * The threads exit when idle. Thread-safe.
 */
public final class RemoteScans {
    private static final int THREADS = 16;
    private static final int MAX_QUEUED = 1024;
    private static final Executor POOL = pool();

    private RemoteScans() {}

    private static Executor pool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_QUEUED), task -> {
                    Thread thread = new Thread(task, "braid-archive-scan");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Runs a task whose waits fail with {@link SegmentDeletedException} after a timeout, which includes the time in the
     * queue. Returns false if the queue is full.
     */
    public static boolean tryRun(long timeoutMs, Runnable task) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        try {
            POOL.execute(() -> {
                RemoteWaits waits = RemoteWaits.allow(() -> System.nanoTime() - deadlineNs >= 0);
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
