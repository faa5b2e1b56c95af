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
        if (!enabled || (started && nowNs - nextNs < 0 && !commits.scanned.isUrgent())) {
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
}
