package io.braid.client.network;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task on the event loop, with at most one pending timer. Owned by the event loop. */
public final class Alarm {
    private static final Logger log = LoggerFactory.getLogger(Alarm.class);

    private final EventLoop eventLoop;
    private final Runnable duty;
    private final AtomicBoolean woken = new AtomicBoolean();
    private ScheduledFuture<?> pending; // null if no timer is pending
    private long pendingAtNs;

    public Alarm(EventLoop eventLoop, Runnable duty) {
        this.eventLoop = eventLoop;
        this.duty = duty;
    }

    /**
     * Schedules the task to run as soon as possible, coalescing multiple calls. May be called on any thread. Has no
     * effect if the event loop has shut down.
     */
    public void now() {
        if (woken.compareAndSet(false, true)) {
            try {
                eventLoop.execute(this::wake);
            } catch (RejectedExecutionException e) {
                log.trace("the event loop has shut down", e);
            }
        }
    }

    private void wake() {
        woken.set(false);
        duty.run();
    }

    /**
     * Schedules the task to run no later than {@code atNs} ({@link System#nanoTime}). An earlier pending timer is kept.
     */
    public void at(long atNs) {
        if (pending != null && pendingAtNs - atNs <= 0) {
            return;
        }
        cancel();
        pendingAtNs = atNs;
        long delayNs = Math.max(0, atNs - System.nanoTime());
        pending = eventLoop.schedule(this::ring, delayNs, TimeUnit.NANOSECONDS);
    }

    public void cancel() {
        if (pending != null) {
            pending.cancel(false);
            pending = null;
        }
    }

    private void ring() {
        pending = null;
        duty.run();
    }
}
