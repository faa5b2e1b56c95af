package io.braid.broker.replication;

import io.braid.broker.peer.ReplicationLane;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.image.Endpoint;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards that this broker follows from one leader. Shards for which this broker is in the ISR use one lane, and all
 * others use a second lane. Methods may be called from any thread, and take effect in order on the link's event loop,
 * which owns its state.
 */
final class LeaderLink {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLink.class);

    private final int leaderId;
    private final EventLoop loop;
    private final FetchLane inSync;
    private final FetchLane catchingUp;
    private Optional<Endpoint> endpoint = Optional.empty();
    private long leaderIncarnation = -1;

    LeaderLink(
            int leaderId,
            ReplicaFetchSettings settings,
            FollowerShards shards,
            ClusterView membership,
            EventLoop loop,
            Throttle throttle,
            SnapshotCopier copier,
            RandomGenerator random) {
        this.leaderId = leaderId;
        this.loop = loop;
        FetchLane.Host host = (shardId, leaderEpoch) -> copy(copier, shardId, leaderEpoch);
        this.inSync = new FetchLane(
                leaderId, ReplicationLane.IN_SYNC, settings, shards, membership, loop, throttle, host, random);
        this.catchingUp = new FetchLane(
                leaderId, ReplicationLane.CATCHING_UP, settings, shards, membership, loop, throttle, host, random);
    }

    /** Starts following a shard in the lane that matches its ISR membership. */
    void follow(int shardId, int leaderEpoch, boolean isInSync) {
        onLoop(() -> {
            (isInSync ? catchingUp : inSync).unfollow(shardId);
            (isInSync ? inSync : catchingUp).follow(shardId, leaderEpoch);
        });
    }

    void unfollow(int shardId) {
        onLoop(() -> {
            inSync.unfollow(shardId);
            catchingUp.unfollow(shardId);
        });
    }

    /** Reports a higher acknowledged LSN for a shard. */
    void acked(FollowerPosition position) {
        onLoop(() -> {
            inSync.acked(position);
            catchingUp.acked(position);
        });
    }

    /**
     * Updates the leader's endpoint.
     *
     * @param incarnation the leader's broker epoch
     */
    void connectTo(Optional<Endpoint> place, long incarnation) {
        onLoop(() -> {
            boolean another = incarnation != leaderIncarnation;
            endpoint = place;
            leaderIncarnation = incarnation;
            inSync.connectTo(place, another);
            catchingUp.connectTo(place, another);
        });
    }

    void close() {
        onLoop(() -> {
            inSync.close();
            catchingUp.close();
        });
    }

    private void copy(SnapshotCopier copier, int shardId, int leaderEpoch) {
        copier.copy(
                new SnapshotCopier.Job(
                        leaderId,
                        endpoint,
                        shardId,
                        leaderEpoch,
                        () -> inSync.follows(shardId) || catchingUp.follows(shardId)),
                loop,
                () -> {
                    inSync.locate(shardId);
                    catchingUp.locate(shardId);
                });
    }

    private void onLoop(Runnable action) {
        try {
            loop.execute(action);
        } catch (RejectedExecutionException e) {
            LOG.trace("the event loop has shut down", e);
        }
    }
}
