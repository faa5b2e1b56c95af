package io.braid.broker;

import io.braid.broker.handler.Scheduler;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that runs the broker's periodic tasks. Thread-safe. */
final class TimerThread implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TimerThread.class);

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor(runnable -> {
        Thread thread = new Thread(runnable, "braid-timers");
        thread.setDaemon(true);
        return thread;
    });

    @Override
    public void every(long intervalMs, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("event=timer_failed", e);
            }
        };
        var unused = timers.scheduleWithFixedDelay(guarded, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Cancels the tasks without interrupting them. An interrupt during a write to a log directory's reserve file would
     * mark that directory as failed.
     */
    @Override
    public void close() {
        timers.shutdown();
    }
}
