package io.braid.quorum.session;

import java.time.Duration;

/**
 * Detects that the controller from which a broker fetches metadata has stopped advancing while another has a newer
 * version. It may be partitioned from the quorum, or no longer a member. Pure; owned by the session thread.
 */
final class StaleFeed {
    private final long timeoutNs;
    private long missing = -1;
    private long sinceNs;

    StaleFeed(Duration timeout) {
        this.timeoutNs = timeout.toNanos();
    }

    /**
     * Returns whether an update has been missing for too long.
     *
     * @param elsewhere the version that another controller has
     * @param here the version that was fetched
     */
    boolean isStale(long elsewhere, long here, long nowNs) {
        if (here >= missing) {
            missing = -1;
        }
        if (elsewhere <= here) {
            return false;
        }
        if (missing < 0) {
            missing = elsewhere;
            sinceNs = nowNs;
            return false;
        }
        if (nowNs - sinceNs < timeoutNs) {
            return false;
        }
        missing = -1;
        return true;
    }
}
