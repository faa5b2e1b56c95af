package io.braid.simulation;

import io.braid.protocol.runtime.NodeClock;

/** A machine's clock, with an arbitrary origin and a small drift. */
public final class SimClock implements NodeClock {
    private static final long MAX_SKEW_US = 500_000;
    private static final long WALL_START_MS = 1_700_000_000_000L;

    private final Timeline timeline;
    private final long offsetUs;
    private final double rate;
    private long wallErrorMs;

    /** @param rate the speed of this clock relative to simulated time */
    public SimClock(Timeline timeline, long offsetUs, double rate) {
        this.timeline = timeline;
        this.offsetUs = offsetUs;
        this.rate = rate;
    }

    @Override
    public long nowNs() {
        return (long) ((offsetUs + timeline.nowUs() * rate) * 1000);
    }

    /** Returns the wall-clock time. Machines differ by up to half a second plus their {@link #wallError}. */
    @Override
    public long wallMs() {
        return WALL_START_MS + wallErrorMs + (timeline.nowUs() + offsetUs % MAX_SKEW_US) / 1000;
    }

    /** Steps the wall clock. The monotonic clock and timers are not affected. */
    public void wallError(long ms) {
        wallErrorMs = ms;
    }

    /** Converts a duration on this clock to microseconds of simulated time. */
    public long toTrueUs(long ns) {
        return (long) (ns / rate / 1000);
    }
}
