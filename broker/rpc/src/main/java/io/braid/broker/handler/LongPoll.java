package io.braid.broker.handler;

import io.braid.protocol.runtime.NodeClock;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The wait of one request for data, like Kafka's {@code DelayedOperation}. A request that finds too little data
 * <i>parks</i>. The first of a signal, its timer and {@link #expire} wakes it, and the others have no effect. The request
 * then tries again, and either parks again or responds and closes the poll.
 *
 * <p>Owned by the executor that runs the request, except for {@link #isParked} and {@link #claim}.
 */
public final class LongPoll {
    private static final int PAUSE_MS = 2;

    private final NodeClock clock;
    private final ScheduledExecutorService eventLoop;
    private final Runnable onWake;
    private final long startNs;

    /** The thread that resets this flag must continue the request. */
    private final AtomicBoolean parked = new AtomicBoolean();

    private long maxWaitNs;
    private boolean expired;
    private boolean closed;
    private int parks;

    /** Null until the request parks, so that a request that finds data schedules nothing. */
    private Future<?> timer;

    /** @param onWake runs once for each time that the request parks, unless the poll is claimed or closed first */
    public LongPoll(NodeClock clock, ScheduledExecutorService eventLoop, int maxWaitMs, Runnable onWake) {
        this.clock = clock;
        this.eventLoop = eventLoop;
        this.onWake = onWake;
        this.startNs = clock.nowNs();
        this.maxWaitNs = TimeUnit.MILLISECONDS.toNanos(Math.max(0, maxWaitMs));
    }

    public long elapsedNs() {
        return clock.nowNs() - startNs;
    }

    /** Returns the time from the request's arrival to its deadline, which is zero after {@link #expire}. */
    public long maxWaitNs() {
        return expired ? 0 : maxWaitNs;
    }

    /** Returns the time until the deadline, rounded up so that a wait of this length reaches it. */
    public int leftMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(Math.max(0, maxWaitNs() - elapsedNs()) + 999_999);
    }

    public boolean isDue() {
        return elapsedNs() >= maxWaitNs();
    }

    /** Sets the deadline to this time from now, unless the request has parked or expired. */
    public void restart(int waitMs) {
        if (!hasParked()) {
            maxWaitNs = elapsedNs() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        }
    }

    /** Parks a request of the event loop until the deadline. */
    public void park() {
        if (timer == null) {
            timer = eventLoop.schedule(this::expire, maxWaitNs() - elapsedNs(), TimeUnit.NANOSECONDS);
        }
        parkWithoutTimer();
    }

    /**
     * Parks a request of the event loop until enough bytes are signaled or the deadline passes.
     *
     * @param pauses whether to ignore the signal briefly, so that not every batch that the request filters out wakes it
     */
    public void park(DataSignal signal, long bytes, boolean pauses) {
        park();
        if (!pauses) {
            signal.await(bytes, this::wake);
            return;
        }
        int current = parks;
        Runnable listen = () -> {
            if (isParked() && parks == current) {
                signal.await(bytes, this::wake);
            }
        };
        var unused = eventLoop.schedule(listen, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    /** Parks a request of any executor for at most this time, regardless of the deadline. */
    public void parkFor(long delayNs, Executor owner) {
        cancelTimer();
        timer = eventLoop.schedule(() -> owner.execute(this::wake), delayNs, TimeUnit.NANOSECONDS);
        parkWithoutTimer();
    }

    /** Parks a request whose deadline other brokers enforce. */
    public void parkWithoutTimer() {
        parks++;
        parked.set(true);
    }

    public boolean isParked() {
        return parked.get();
    }

    public boolean hasParked() {
        return parks > 0;
    }

    /** Unparks the request without waking it. Returns true if it was parked; the caller must then continue it. */
    public boolean claim() {
        return parked.compareAndSet(true, false);
    }

    /** Wakes the request if it is parked. */
    public void wake() {
        if (claim()) {
            onWake.run();
        }
    }

    /** Moves the deadline to now. A request that is not parked then responds with whatever its current attempt finds. */
    public void expire() {
        expired = true;
        wake();
    }

    /** Ends the poll without waking the request. Returns false if it was already closed. */
    public boolean close() {
        boolean wasOpen = !closed;
        closed = true;
        parked.set(false);
        cancelTimer();
        return wasOpen;
    }

    public boolean isClosed() {
        return closed;
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
