package io.braid.broker.fetch;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.Optional;

/**
 * Redirects consumers to an in-sync replica in their rack (KIP-392), like Kafka's RackAwareReplicaSelector. Immutable.
 *
 * <p>All partitions of a shard have the same replicas, so a consumer of many partitions is redirected once per
 * partition but to only a few brokers.
 *
 * @param rackAware whether to redirect consumers at all (replica.selector.class)
 */
record ReplicaSelector(int brokerId, boolean rackAware) {
    static final int LEADER = -1;

    /**
     * Returns the preferred read replica, or {@link #LEADER}. Only the leader redirects consumers.
     *
     * @param rack the consumer's rack, or an empty string
     * @param listener the listener that the consumer connected to; the selected broker must also have it
     */
    int select(ClusterImage image, int shardId, String rack, String listener) {
        if (!rackAware || rack.isEmpty()) {
            return LEADER;
        }
        Optional<ShardImage> shard = image.shard(shardId);
        if (shard.isEmpty() || shard.get().leader() != brokerId || isIn(image, brokerId, rack)) {
            return LEADER;
        }
        return shard.get().isr().stream()
                .filter(id -> id != brokerId && isIn(image, id, rack))
                .filter(id -> image.broker(id)
                        .filter(b -> !b.fenced()
                                && !b.demoted()
                                && b.endpoint(listener).isPresent())
                        .isPresent())
                .findFirst()
                .orElse(LEADER);
    }

    private static boolean isIn(ClusterImage image, int broker, String rack) {
        return image.broker(broker)
                .flatMap(BrokerImage::rack)
                .filter(rack::equals)
                .isPresent();
    }
}
