package io.braid.quorum.raft;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis's gRPC transport, extended to resend an entry whose response was lost. When a connection closes, Ratis forgets
 * the requests in flight and continues with the next entry, and heartbeats do not report which entries a follower has.
 * The last entry therefore stays unacknowledged until another one is sent. If it is a new leader's first entry, that
 * never happens, because the leader accepts no writes until that entry commits. Public because Ratis instantiates this
 * class by name.
 */
public final class RepeatingGrpc implements RpcType {
    static {
        NameResolverRegistry.getDefaultRegistry().register(new VoterNames(NodeRuntime.SYSTEM));
    }

    @Override
    public String name() {
        return RepeatingGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new Appender(server, leader, follower);
            }
        };
    }

    private static final class Appender extends GrpcLogAppender {
        /** Longer than a follower needs to write an entry. A slower follower skips the resent duplicate. */
        private static final long RESEND_AFTER_NS = TimeUnit.SECONDS.toNanos(3);

        /** The number of resend intervals without progress before the first reconnect. It then doubles, for slow links. */
        private static final int RECONNECT_AFTER_STALLS = 4;

        private static final Logger LOG = LoggerFactory.getLogger(RepeatingGrpc.class);

        private long matchIndex = Long.MIN_VALUE;
        private long lastProgressNs;
        private int stalls;

        Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            super(server, leader, follower);
        }

        /** Called on the appender's thread, at least once per heartbeat. */
        @Override
        public boolean shouldSendAppendEntries() {
            repeat(System.nanoTime());
            return super.shouldSendAppendEntries();
        }

        /** Doubles Ratis's heartbeat rate, so that a leader survives a pause of three quarters of the election timeout. */
        @Override
        public long getHeartbeatWaitTimeMs() {
            long intervalMs = getServer().properties().minRpcTimeoutMs() / 4;
            long quietMs = Math.min(
                    getFollower().getLastRpcResponseTime().elapsedTimeMs(),
                    getFollower().getLastHeartbeatSendTime().elapsedTimeMs());
            return Math.min(super.getHeartbeatWaitTimeMs(), intervalMs - quietMs);
        }

        private void repeat(long nowNs) {
            FollowerInfo follower = getFollower();
            long matched = follower.getMatchIndex();
            long last = follower.getNextIndex() - 1;
            if (matched != matchIndex || last <= matched) {
                stalls = matched == matchIndex ? stalls : 0;
                matchIndex = matched;
                lastProgressNs = nowNs;
            } else if (nowNs - lastProgressNs >= RESEND_AFTER_NS) {
                lastProgressNs = nowNs;
                if (++stalls >= RECONNECT_AFTER_STALLS && Integer.bitCount(stalls) == 1) {
                    // Heartbeats have their own connection, so SilentVoters cannot see that the one for entries is
                    // dead.
                    SilentVoters.renew(getServer().getRaftServer(), follower.getId());
                }
                // The request needs the preceding entry; if that was purged, resending would require a snapshot.
                if (last == 0 || last > getRaftLog().getStartIndex()) {
                    LOG.info("event=entry_sent_again voter={} index={}", follower.getId(), last);
                    follower.decreaseNextIndex(last);
                }
            }
        }
    }
}
