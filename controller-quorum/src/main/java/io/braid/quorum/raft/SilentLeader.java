package io.braid.quorum.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as a majority has missed the leader for the minimum election timeout. Ratis checks only
 * after each random timeout, and so needs up to four times as long; it remains the fallback. This controller's own recent
 * stalls extend the timeout. Owned by one thread, which it blocks while it queries the voters.
 */
final class SilentLeader implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(SilentLeader.class);
    private static final int CHECKS_PER_TIMEOUT = 20;

    private final RaftServer server;
    private final long timeoutMs;
    private final Lateness checks;
    private Succession succession; // null unless the leader is silent
    private long blockedNs;

    SilentLeader(RaftServer server, Duration electionTimeout) {
        this.server = server;
        this.timeoutMs = electionTimeout.toMillis();
        this.checks = new Lateness(TimeUnit.MILLISECONDS.toNanos(intervalMs()), System.nanoTime());
    }

    /** Returns the pause between two runs. */
    long intervalMs() {
        return Math.max(10, timeoutMs / CHECKS_PER_TIMEOUT);
    }

    @Override
    public void run() {
        long startNs = System.nanoTime();
        checks.onEvent(startNs - blockedNs);
        try {
            RaftServer.Division division = server.getDivision(RaftSetup.GROUP);
            DivisionInfo member = division.getInfo();
            long silenceMs = silenceMs(member);
            if (silenceMs < timeoutMs + TimeUnit.NANOSECONDS.toMillis(checks.recentNs())
                    || silenceMs > division.properties().maxRpcTimeoutMs()) {
                succession = null;
                return;
            }
            if (succession == null) {
                succession = new Succession(division, member.getLeaderId(), member.getCurrentTerm());
            }
            if (succession.isSuccessor() && succession.isConfirmed() && silenceMs(member) >= silenceMs) {
                succession.startElection();
            }
            blockedNs += System.nanoTime() - startNs; // waiting for the voters is not a stall
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot start an early election; waiting for Ratis", e);
        }
    }

    /** Returns 0 unless the member follows a leader and has finished the leader's last request. */
    private static long silenceMs(DivisionInfo member) {
        if (!member.isAlive() || !member.isFollower() || member.getLeaderId() == null) {
            return 0;
        }
        FollowerInfoProto follower = member.getRoleInfoProto().getFollowerInfo();
        return follower.getOutstandingOp() > 0 ? 0 : follower.getLeaderInfo().getLastRpcElapsedTimeMs();
    }
}
