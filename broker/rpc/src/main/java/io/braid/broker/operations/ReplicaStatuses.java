package io.braid.broker.operations;

import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.image.placement.ShardImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The status of each replica on the brokers that responded. Immutable. */
public final class ReplicaStatuses {
    private final Map<Integer, Map<Integer, ShardStatus>> byBroker = new HashMap<>();

    public ReplicaStatuses(Map<Integer, ShardStatsResponse> responses) {
        responses.forEach((broker, response) -> {
            Map<Integer, ShardStatus> shards = new HashMap<>();
            response.shards().forEach(shard -> shards.put(shard.shardId(), shard));
            byBroker.put(broker, shards);
        });
    }

    public boolean hasResponded(int broker) {
        return byBroker.containsKey(broker);
    }

    public Optional<ShardStatus> of(int broker, ShardImage shard) {
        return Optional.ofNullable(byBroker.getOrDefault(broker, Map.of()).get(shard.id()));
    }

    /** Returns the end of a replica's log, or 0 if its broker reported none. */
    public long nextLsn(int broker, ShardImage shard) {
        return of(broker, shard).map(ShardStatus::nextLsn).orElse(0L);
    }

    /** Returns the broker that has copied the least of a moving shard, or empty if the move adds no replica. */
    public Optional<Integer> slowestNewReplica(ShardImage shard) {
        return shard.adding().stream().min(Comparator.comparingLong(broker -> nextLsn(broker, shard)));
    }
}
