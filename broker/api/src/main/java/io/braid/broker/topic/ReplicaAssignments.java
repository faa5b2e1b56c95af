package io.braid.broker.topic;

import io.braid.controller.MetadataVersion;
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
 * Validates manual replica assignments. If the cluster does not {@linkplain #arePinned pin} them, an assignment is
 * accepted only if it matches the replicas that the partition would get anyway.
 */
final class ReplicaAssignments {
    static final String PLACED_BY_SHARD =
            "Assigning a partition individually requires metadata.version " + MetadataVersion.PARTITION_MOVES
                    + "; run braid features upgrade, or move entire shards (braid shards move).";

    private ReplicaAssignments() {}

    /** Returns whether new partitions with assignments get pinned shards. With one broker, every shard matches. */
    static boolean arePinned(ClusterImage image) {
        return image.metadataVersion() >= MetadataVersion.PARTITION_MOVES
                && image.brokers().size() > 1;
    }

    /** Returns Kafka's error for a malformed replica list, or for one whose size differs from the replication factor. */
    static Optional<ApiError> mismatched(ClusterImage image, List<Integer> replicas, int factor) {
        return malformed(image, replicas)
                .or(() -> replicas.size() == factor
                        ? Optional.empty()
                        : invalid("The manual partition assignment includes a partition with " + replicas.size()
                                + " replica(s), but this is not consistent with previous partitions, which have "
                                + factor + " replica(s)."));
    }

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
