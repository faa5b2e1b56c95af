package io.braid.broker;

import io.braid.image.ShardImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tracks whether a broker has rejoined its ISRs since it started, so that a rolling update can stop the next broker.
 * Later lag is ignored, because a load balancer must not drop a broker that is serving. Thread-safe.
 */
final class InitialCatchUp {
    private final int brokerId;
    private final Supplier<Collection<ShardImage>> shards;
    private volatile boolean done;

    InitialCatchUp(int brokerId, Supplier<Collection<ShardImage>> shards) {
        this.brokerId = brokerId;
        this.shards = shards;
    }

    /** Describes the replicas that must still catch up. Once the result is empty, it stays empty. */
    Optional<String> pending() {
        List<ShardImage> lagging =
                done ? List.of() : shards.get().stream().filter(this::lags).toList();
        if (lagging.isEmpty()) {
            done = true;
            return Optional.empty();
        }
        return Optional.of("broker " + brokerId + " is not yet in sync for " + lagging.size()
                + " of its shards, such as shard " + lagging.get(0).id());
    }

    /** Ignores leaderless shards, which wait for another broker, and the extra replicas of moves. */
    private boolean lags(ShardImage shard) {
        return shard.leader() != ShardImage.NO_LEADER
                && shard.settledReplicas().contains(brokerId)
                && !shard.isr().contains(brokerId);
    }
}
