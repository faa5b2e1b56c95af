package io.braid.client.consumer;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the consumed positions periodically, if enabled. Owned by the polling thread, or by the event loop when a
 * handler is used. Any thread may read or change whether it is enabled.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class AutoCommit {
    private static final Logger log = LoggerFactory.getLogger(AutoCommit.class);

    /** Offsets that change faster than this cost a noticeable part of the speed at which a scan reads. */
    private static final long NS_PER_OFFSET = 100_000;

    private static final int FEW_OFFSETS = 256;

    /** Limits the work that a crash repeats while commits are deferred. */
    private static final long MAX_INTERVAL_NS = 60_000_000_000L;

    private final Commits commits;
    private final long intervalNs;
    private volatile boolean enabled;
    private boolean started;
    private long nextNs;

    AutoCommit(Commits commits, Duration interval, boolean enabled) {
        this.commits = commits;
        this.intervalNs = interval.toNanos();
        this.enabled = enabled;
    }

    boolean enabled() {
        return enabled;
    }

    void enabled(boolean now) {
        enabled = now;
    }

    void poll(long nowNs) {
        if (commits.scanned.isRunning()) {
            nextNs = nowNs
                    + intervalNs; // A million offsets take seconds, so the interval starts when they are committed.
            return;
        }
        if (!enabled || (started && !isDue(nowNs) && !commits.scanned.isUrgent())) {
            return;
        }
        if (started) {
            commits.commitInBackground().whenComplete((done, failure) -> {
                if (failure != null) {
                    log.warn("automatic commit failed, retrying at the next interval cause={}", failure.toString());
                }
            });
        }
        started = true;
        nextNs = nowNs + intervalNs;
    }

    /** A scan that is catching up passes the same partitions again and again, so one later commit replaces many. */
    private boolean isDue(long nowNs) {
        long overdueNs = nowNs - nextNs;
        return overdueNs >= 0
                && (overdueNs >= MAX_INTERVAL_NS - intervalNs
                        || commits.changedWhileBehind() <= Math.max(FEW_OFFSETS, intervalNs / NS_PER_OFFSET));
    }
}
