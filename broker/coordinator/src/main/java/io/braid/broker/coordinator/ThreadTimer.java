package io.braid.broker.coordinator;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Schedules the tasks of coordinators on a dedicated thread. Thread-safe; tasks must not block. */
public final class ThreadTimer implements AutoCloseable {
    private final NodeRuntime runtime;
    private final ScheduledThreadPoolExecutor thread;

    public ThreadTimer(NodeRuntime runtime, String threadName) {
        this.runtime = runtime;
        this.thread = runtime.scheduler(threadName);
    }

    long nowMs() {
        return runtime.steadyMs();
    }

    /** Runs the task periodically, passing the time in milliseconds, until the timer is closed. */
    public void every(long ms, LongConsumer task) {
        try {
            var unused =
                    thread.scheduleWithFixedDelay(() -> task.accept(runtime.steadyMs()), ms, ms, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The timer is closed.
        }
    }

    /** Runs the task once after a delay, and returns an action that cancels it. */
    public Runnable after(long ms, Runnable task) {
        try {
            Future<?> waiting = thread.schedule(task, ms, TimeUnit.MILLISECONDS);
            return () -> waiting.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {}; // closed
        }
    }

    /** Cancels all tasks. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
