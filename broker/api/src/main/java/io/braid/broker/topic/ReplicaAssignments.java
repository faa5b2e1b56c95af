package io.braid.broker.topic;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.PoolClass;
import io.braid.image.PoolImage;
import io.braid.image.ShardImage;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Validates manual replica assignments. A partition has the replicas of its shard, so an assignment is accepted only if
 * it matches what the partition would get anyway. That is always the case with one broker, and otherwise if all shards
 * of the pool have the same replicas in the same order. Other assignments are rejected with an explanation.
 */
final class ReplicaAssignments {

    static final String PLACED_BY_SHARD =
            "A partition has the replicas of its shard and cannot be assigned individually; omit the"
                    + " assignment, and move entire shards instead (braid shards move).";

    private ReplicaAssignments() {}

    /** Returns Kafka's error for a malformed replica list, or empty if it is well formed. */
    static Optional<ApiError> malformed(ClusterImage image, List<Integer> replicas) {
        if (replicas.isEmpty()) {
            return invalid("The manual partition assignment includes an empty replica list.");
        }
        for (int broker : replicas) {
            if (image.broker(broker).isEmpty()) {
                return invalid("The manual partition assignment includes broker " + broker
                        + ", but no such broker is registered.");
            }
        }
        for (int broker : replicas) {
            if (replicas.indexOf(broker) != replicas.lastIndexOf(broker)) {
                return invalid("The manual partition assignment includes the broker " + broker + " more than once.");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns an error unless a new topic's partitions would get exactly the replicas in {@code lists}.
     *
     * @param poolClass the class of the pool that will hold the topic
     */
    static Optional<ApiError> misplaced(ClusterImage image, PoolClass poolClass, Collection<List<Integer>> lists) {
        Optional<PoolImage> pool = image.pools().stream()
                .filter(p -> p.poolClass() == poolClass && p.shardCount() > 0)
                .findFirst();
        List<List<Integer>> had = pool.isPresent() ? replicasIn(image, pool.get()) : onlyBroker(image);
        return had.size() == 1 && had.containsAll(new HashSet<>(lists)) ? Optional.empty() : invalid(PLACED_BY_SHARD);
    }

    /** Returns an error unless all shards of {@code pool} have exactly these replicas. */
    static Optional<ApiError> misplaced(ClusterImage image, PoolImage pool, List<Integer> replicas) {
        return replicasIn(image, pool).equals(List.of(replicas)) ? Optional.empty() : invalid(PLACED_BY_SHARD);
    }

    private static List<List<Integer>> replicasIn(ClusterImage image, PoolImage pool) {
        return image.shards().stream()
                .filter(shard -> shard.poolId() == pool.id())
                .map(ShardImage::replicas)
                .distinct()
                .toList();
    }

    /** Returns the replicas of a pool that does not exist yet, which are known only if the cluster has one broker. */
    private static List<List<Integer>> onlyBroker(ClusterImage image) {
        return image.brokers().size() == 1
                ? image.brokers().stream().map(BrokerImage::id).map(List::of).toList()
                : List.of();
    }

    private static Optional<ApiError> invalid(String message) {
        return Optional.of(new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, message));
    }
}
