package io.braid.client.consumer;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;

/** A queue of tasks, such as rebalance callbacks, that run one at a time on an application thread. Thread-safe. */
final class AppTasks {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ReentrantLock running = new ReentrantLock();
    private final Runnable signal;

    /** @param signal wakes the waiting threads */
    AppTasks(Runnable signal) {
        this.signal = signal;
    }

    void add(Runnable task) {
        tasks.add(task);
        signal.run();
    }

    /**
     * Runs the queued tasks, unless another thread is running them. An exception propagates to the caller, and the
     * remaining tasks stay queued.
     */
    void run() {
        if (tasks.isEmpty() || running.isHeldByCurrentThread() || !running.tryLock()) {
            return;
        }
        try {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        } finally {
            running.unlock();
        }
    }
}
