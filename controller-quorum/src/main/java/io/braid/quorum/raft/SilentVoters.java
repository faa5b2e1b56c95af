package io.braid.quorum.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects to unresponsive voters. A host that loses power does not close its connections. Once it is back, TCP can
 * take minutes to detect that they are dead, and Ratis's gRPC neither sends keepalives nor drops a connection when
 * requests time out. Owned by one thread.
 */
final class SilentVoters {
    /** The minimum silence before reconnecting. It exceeds the request timeout and the gap between snapshot chunks. */
    private static final long SILENCE_MS = 5_000;

    /** The margin added to the maximum election timeout, since a long election timeout also spaces out heartbeats. */
    private static final long BEYOND_ELECTION_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(SilentVoters.class);

    private final RaftServer server;
    private final Map<RaftPeerId, Long> renewedNs = new HashMap<>();
    private long ledNs = System.nanoTime();

    SilentVoters(RaftServer server) {
        this.server = server;
    }

    /** Checks the voters. Call it frequently. */
    void check(RaftServer.Division division, long nowNs) {
        boolean leads = division.getInfo().isLeader();
        long silenceMs = Math.max(SILENCE_MS, division.properties().maxRpcTimeoutMs() + BEYOND_ELECTION_MS);
        List<RaftPeerId> silent = silent(division, silenceMs, nowNs);
        renewedNs.keySet().removeIf(peer -> {
            boolean removed = !silent.contains(peer);
            if (removed && leads) {
                LOG.info("event=voter_heard_again voter={}", peer);
            }
            return removed;
        });
        for (RaftPeerId peer : silent) {
            Long last = renewedNs.get(peer);
            if (last == null && leads) {
                LOG.info("event=voter_silent voter={}", peer);
            }
            if (last == null || nowNs - last >= pauseNs(leads, last, silenceMs)) {
                renewedNs.put(peer, nowNs);
                renew(server, peer);
            }
        }
    }

    /**
     * Returns the pause before the next reconnect. Without a leader, it grows to four times the silence threshold,
     * because each reconnect drops the votes in flight, which on a slow machine may be what prevents an election.
     */
    private long pauseNs(boolean leads, long lastNs, long silenceMs) {
        long silenceNs = TimeUnit.MILLISECONDS.toNanos(silenceMs);
        return leads ? silenceNs : Math.max(silenceNs, Math.min(4 * silenceNs, lastNs - ledNs));
    }

    /**
     * Returns the unresponsive voters. A leader knows which ones respond. Other members know only whether there is a
     * leader, and suspect all peers if there is none.
     */
    private List<RaftPeerId> silent(RaftServer.Division division, long silenceMs, long nowNs) {
        DivisionInfo info = division.getInfo();
        if (info.getLeaderId() != null) {
            ledNs = nowNs;
        }
        if (info.isLeader()) {
            return info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                    .filter(follower -> follower.getLastRpcElapsedTimeMs() >= silenceMs)
                    .map(ServerRpcProto::getId)
                    .map(peer -> RaftPeerId.valueOf(peer.getId()))
                    .toList();
        }
        return nowNs - ledNs < TimeUnit.MILLISECONDS.toNanos(silenceMs)
                ? List.of()
                : division.getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(peer -> !peer.equals(server.getId()))
                        .toList();
    }

    /** Drops the connection to a voter, so that the next request opens a new one immediately. */
    static void renew(RaftServer server, RaftPeerId peer) {
        Thread.currentThread().interrupt(); // otherwise Ratis waits for the old connection's calls, which never finish
        try {
            server.getServerRpc().handleException(peer, new IOException("silent"), true);
        } finally {
            Thread.interrupted();
        }
    }
}
