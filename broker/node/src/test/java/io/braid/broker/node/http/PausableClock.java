package io.braid.broker.node.http;

import io.braid.protocol.runtime.NodeClock;
import java.util.concurrent.atomic.AtomicLong;

/** The system clock, whose wall time a test can pause, so that no token or stream expires during a stall. Thread-safe. */
final class PausableClock implements NodeClock {
    private static final long RUNNING = -1;

    private final AtomicLong pausedMs = new AtomicLong(RUNNING);

    void pause() {
        pausedMs.set(System.currentTimeMillis());
    }

    /** Advances the wall time, which must be paused. */
    void advance(long ms) {
        pausedMs.addAndGet(ms);
    }

    /** Returns to the system's time. */
    void resume() {
        pausedMs.set(RUNNING);
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        long ms = pausedMs.get();
        return ms == RUNNING ? System.currentTimeMillis() : ms;
    }
}
