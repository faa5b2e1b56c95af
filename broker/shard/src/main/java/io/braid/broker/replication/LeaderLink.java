package io.braid.broker.replication;

import io.braid.broker.peer.ReplicationLane;
import io.braid.broker.shard.FollowerShards;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.image.Endpoint;
import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards that this broker follows from one leader. Shards for which this broker is in the ISR use one lane, and all
 * others use a second lane, or a third if they have a {@linkplain CopyThrottles separate throttle}. Methods may be
 * called from any thread, and take effect in order on the link's event loop, which owns its state.
 */
final class LeaderLink implements FetchLane.Host {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLink.class);

    /** See {@link SnapshotCopier#copy}. */
    interface Copier {
        void copy(SnapshotCopier.Job job, ScheduledExecutorService on, Runnable then);
    }

    /** The need for a copy. A shard that changes lanes or reconnects requests it again, so several jobs can share one. */
    private static final class NeededCopy {
        final int leaderEpoch;
        volatile boolean canceled;

        NeededCopy(int leaderEpoch) {
            this.leaderEpoch = leaderEpoch;
        }
    }

    private final int leaderId;
    private final EventLoop loop;
    private final FetchLane inSync;
    private final FetchLane catchingUp;
    private final FetchLane named;
    private final List<FetchLane> lanes;
    private final CopyThrottles throttles;
    private final Copier copier;
    private final IntObjectMap<NeededCopy> copies = new IntObjectHashMap<>();
    private Optional<Endpoint> endpoint = Optional.empty();
    private long leaderIncarnation = -1;

    LeaderLink(
            int leaderId,
            ReplicaFetchSettings settings,
            FollowerShards shards,
            ClusterView membership,
            EventLoop loop,
            CopyThrottles throttles,
            Copier copier,
            RandomGenerator random) {
        this.leaderId = leaderId;
        this.loop = loop;
        this.throttles = throttles;
        this.copier = copier;
        BiFunction<ReplicationLane, Throttle, FetchLane> newLane = (kind, throttle) ->
                new FetchLane(leaderId, kind, settings, shards, membership, loop, throttle, this, random);
        this.inSync = newLane.apply(ReplicationLane.IN_SYNC, throttles.all());
        this.catchingUp = newLane.apply(ReplicationLane.CATCHING_UP, throttles.all());
        this.named = newLane.apply(ReplicationLane.CATCHING_UP, throttles.named());
        this.lanes = List.of(inSync, catchingUp, named);
    }

    /** Starts following a shard in the lane that matches its ISR membership. */
    void follow(int shardId, int leaderEpoch, boolean isInSync) {
        onLoop(() -> {
            if (copies.containsKey(shardId) && copies.get(shardId).leaderEpoch != leaderEpoch) {
                cancelCopy(shardId);
            }
            FetchLane chosen = isInSync ? inSync : throttles.isNamed(shardId) ? named : catchingUp;
            for (FetchLane lane : lanes) {
                if (!lane.equals(chosen)) {
                    lane.unfollow(shardId);
                }
            }
            chosen.follow(shardId, leaderEpoch);
        });
    }

    /** Moves the shards that are catching up to the lanes of their current throttles. */
    void onThrottlesChanged() {
        onLoop(() -> {
            catchingUp.moveTo(named, throttles::isNamed);
            named.moveTo(catchingUp, shardId -> !throttles.isNamed(shardId));
        });
    }

    void unfollow(int shardId) {
        onLoop(() -> {
            cancelCopy(shardId);
            lanes.forEach(lane -> lane.unfollow(shardId));
        });
    }

    /** Reports a higher acknowledged LSN for a shard. */
    void acked(FollowerPosition position) {
        onLoop(() -> {
            inSync.acked(position);
            catchingUp.acked(position);
            named.acked(position);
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
            lanes.forEach(lane -> lane.connectTo(place, another));
        });
    }

    void close() {
        onLoop(() -> {
            copies.values().forEach(needed -> needed.canceled = true);
            lanes.forEach(FetchLane::close);
        });
    }

    @Override
    public void cancelCopy(int shardId) {
        NeededCopy needed = copies.remove(shardId);
        if (needed != null) {
            needed.canceled = true;
        }
    }

    @Override
    public void copySnapshot(int shardId, int leaderEpoch) {
        NeededCopy needed = copies.compute(
                shardId, (id, known) -> known == null || known.canceled ? new NeededCopy(leaderEpoch) : known);
        copier.copy(
                new SnapshotCopier.Job(
                        leaderId, endpoint, shardId, leaderEpoch, () -> !needed.canceled, () -> needed.canceled = true),
                loop,
                () -> lanes.forEach(lane -> lane.locate(shardId)));
    }

    private void onLoop(Runnable action) {
        try {
            loop.execute(action);
        } catch (RejectedExecutionException e) {
            LOG.trace("the event loop has shut down", e);
        }
    }
}
