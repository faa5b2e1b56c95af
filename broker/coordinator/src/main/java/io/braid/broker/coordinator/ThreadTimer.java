package io.braid.broker.coordinator;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** A timer with a dedicated thread. Thread-safe. */
public final class ThreadTimer implements CoordinatorTimer {
    private final NodeRuntime runtime;
    private final ScheduledThreadPoolExecutor thread;

    public ThreadTimer(NodeRuntime runtime, String threadName) {
        this.runtime = runtime;
        this.thread = runtime.scheduler(threadName);
    }

    @Override
    public void every(long ms, LongConsumer task) {
        try {
            var unused =
                    thread.scheduleWithFixedDelay(() -> task.accept(runtime.steadyMs()), ms, ms, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The timer is closed.
        }
    }

    @Override
    public Runnable after(long ms, Runnable task) {
        try {
            Future<?> waiting = thread.schedule(task, ms, TimeUnit.MILLISECONDS);
            return () -> waiting.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {}; // closed
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
