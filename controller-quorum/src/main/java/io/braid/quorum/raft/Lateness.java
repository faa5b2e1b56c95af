package io.braid.quorum.raft;

/**
 * The worst recent delay of a periodic event. Failure detectors add it to their timeouts, so that they wait longer
 * while a machine is overloaded. A delay fades within a minute. Pure; owned by one thread.
 */
public final class Lateness {
    private static final long MAX_NS = 3_000_000_000L;

    /** A delay fades in this multiple of its length. */
    private static final int FADE = 20;

    private final long intervalNs;
    private long lastNs;
    private long recentNs;

    public Lateness(long intervalNs, long nowNs) {
        this.intervalNs = intervalNs;
        this.lastNs = nowNs;
    }

    public void onEvent(long nowNs) {
        long gapNs = nowNs - lastNs;
        lastNs = nowNs;
        recentNs = Math.max(Math.max(0, recentNs - gapNs / FADE), Math.min(MAX_NS, gapNs - intervalNs));
    }

    /** Returns the time of the last event. */
    public long lastNs() {
        return lastNs;
    }

    public long recentNs() {
        return recentNs;
    }
}
