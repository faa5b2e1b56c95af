package io.braid.broker.coordinator;

import java.util.function.LongConsumer;

/** Runs a task when the earliest of several deadlines is due, and sleeps otherwise. Thread-safe. */
final class DeadlineTimer {
    /** Combines the deadlines of a busy coordinator. */
    private static final long MIN_PAUSE_MS = 20;
    /** Bounds the delay after the wall clock has jumped forward. */
    private static final long MAX_PAUSE_MS = 5000;

    private final ThreadTimer timer;
    private final LongConsumer task;
    private volatile long dueMs = Long.MAX_VALUE;
    private volatile long notBeforeMs = Long.MIN_VALUE;
    private Runnable cancel = () -> {};

    /** @param task receives the time, and must call {@link #runBy} again for each deadline that remains */
    DeadlineTimer(ThreadTimer timer, LongConsumer task) {
        this.timer = timer;
        this.task = task;
    }

    /** Requests a run at a steady time or earlier. Cheap unless it advances the next run. */
    void runBy(long atMs) {
        long wantedMs = Math.max(atMs, notBeforeMs);
        if (wantedMs < dueMs) {
            schedule(wantedMs);
        }
    }

    private synchronized void schedule(long atMs) {
        if (atMs < dueMs) {
            cancel.run();
            dueMs = atMs;
            cancel = timer.after(Math.min(atMs - timer.nowMs(), MAX_PAUSE_MS), this::run);
        }
    }

    private void run() {
        long nowMs = timer.nowMs();
        synchronized (this) {
            cancel.run();
            notBeforeMs = nowMs + MIN_PAUSE_MS;
            dueMs = Long.MAX_VALUE;
        }
        task.accept(nowMs);
    }
}
