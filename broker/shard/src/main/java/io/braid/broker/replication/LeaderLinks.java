package io.braid.broker.replication;

import io.braid.broker.config.CopyLimits;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.FollowListener;
import io.braid.broker.shard.FollowerShards;
import io.braid.broker.shard.SnapshotTarget;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The links to all leaders that this broker follows. Owned by the thread that applies metadata images, except for
 * {@link #acked}.
 *
 * <p>Each link has its own connections and event loop, so that an unreachable leader does not stall the others.
 */
public final class LeaderLinks implements FollowListener, AutoCloseable {
    private final NodeRuntime runtime;
    private final ReplicaFetchSettings settings;
    private final FollowerShards shards;
    private final ClusterView membership;
    private final EventLoopGroup group;
    private final CopyThrottles throttles;
    private final SnapshotCopier copier;
    private final IncomingMoveQueue incomingMoves;
    private final int self;
    private final Map<Integer, LeaderLink> links = new ConcurrentHashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private final Map<Integer, Integer> leaders = new ConcurrentHashMap<>(); // The followed leader by shard id.

    public LeaderLinks(
            ReplicaFetchSettings settings,
            FollowerShards shards,
            SnapshotTarget target,
            ClusterView membership,
            EventLoopGroup group) {
        this.runtime = NodeRuntime.of(group);
        this.settings = settings;
        this.shards = shards;
        this.membership = membership;
        this.group = group;
        this.self = settings.brokerId();
        this.throttles = new CopyThrottles(settings.copying().bytesPerSecond());
        this.incomingMoves = new IncomingMoveQueue(settings.copying().concurrentMoves());
        this.copier = new SnapshotCopier(settings, target, membership, throttles, group);
    }

    /** Changes the limits on the rate and concurrency of copies. */
    public void setCopyLimits(CopyLimits limits) {
        throttles.all().rate(limits.bytesPerSecond(), runtime.nowNs());
        incomingMoves.limit(limits.concurrentMoves());
        startQueuedMoves();
    }

    /** Limits the combined catch-up rate of these shards, in addition to the limit for all shards. */
    public void throttleShards(Set<Integer> shardIds, long bytesPerSecond) {
        throttles.named().rate(bytesPerSecond, runtime.nowNs());
        throttles.name(shardIds);
        links.values().forEach(LeaderLink::onThrottlesChanged);
    }

    @Override
    public void follow(int shardId, int leaderId, int leaderEpoch, boolean inSync) {
        if (inSync || !isIncoming(shardId)) {
            incomingMoves.leave(shardId);
            start(shardId, leaderId, leaderEpoch, inSync);
            startQueuedMoves();
        } else if (incomingMoves.enter(new IncomingMoveQueue.Waiting(shardId, leaderId, leaderEpoch))) {
            start(shardId, leaderId, leaderEpoch, false);
        }
    }

    private boolean isIncoming(int shardId) {
        return image.shard(shardId)
                .filter(shard -> shard.adding().contains(self))
                .isPresent();
    }

    private void startQueuedMoves() {
        incomingMoves.next().forEach(shard -> start(shard.shardId(), shard.leaderId(), shard.leaderEpoch(), false));
    }

    private void start(int shardId, int leaderId, int leaderEpoch, boolean inSync) {
        Integer before = leaders.put(shardId, leaderId);
        if (before != null && before != leaderId) {
            links.get(before).unfollow(shardId);
        }
        links.computeIfAbsent(leaderId, this::link).follow(shardId, leaderEpoch, inSync);
    }

    @Override
    public void unfollow(int shardId) {
        Integer before = leaders.remove(shardId);
        if (before != null) {
            links.get(before).unfollow(shardId);
        }
        incomingMoves.leave(shardId);
        startQueuedMoves();
    }

    @Override
    public void acked(FollowerPosition position) {
        Integer leader = leaders.get(position.shardId());
        LeaderLink link = leader == null ? null : links.get(leader);
        if (link != null) {
            link.acked(position);
        }
    }

    /** Updates the broker endpoints and the shard moves. Called before the shards receive the image. */
    public void onImage(ClusterImage newest) {
        image = newest;
        links.forEach((leader, link) -> connect(link, image.broker(leader)));
    }

    @Override
    public void close() {
        links.values().forEach(LeaderLink::close);
        copier.close();
    }

    private LeaderLink link(int leaderId) {
        EventLoop loop = group.next();
        LeaderLink created = new LeaderLink(
                leaderId, settings, shards, membership, loop, throttles, copier::copy, runtime.fastRandom());
        connect(created, membership.image().broker(leaderId));
        return created;
    }

    private static void connect(LeaderLink link, Optional<BrokerImage> broker) {
        link.connectTo(
                broker.flatMap(b -> b.endpoint(ReplicationApis.LISTENER)),
                broker.map(BrokerImage::epoch).orElse(-1L));
    }
}
