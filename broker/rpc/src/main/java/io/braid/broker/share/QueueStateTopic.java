package io.braid.broker.share;

import io.braid.broker.handler.InternalTopicCreator;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.ShardImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The internal topic that stores the state of queues. It has one partition in every shard. Thread-safe. */
public final class QueueStateTopic {
    public static final String NAME = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

    private final InternalTopicCreator creator;
    private final SubscriptionWriter subscriptions;

    public QueueStateTopic(MetadataSource metadata, PoolPolicy policy) {
        this.subscriptions = new SubscriptionWriter(metadata);
        // The controller derives both counts from the pools.
        this.creator = new InternalTopicCreator(NAME, NewTopic.DEFAULT_COUNT, NewTopic.DEFAULT_COUNT, policy, metadata);
    }

    public SubscriptionWriter subscriptions() {
        return subscriptions;
    }

    /** Completes with NONE once this broker's image has the topic. */
    public CompletableFuture<Errors> ensure() {
        return creator.ensure();
    }

    /** Like {@link #ensure}, with the errors that clients expect from a group coordinator. */
    public CompletableFuture<ApiError> ensureForGroup() {
        return ensure().thenApply(error -> error == Errors.NONE
                ? ApiError.NONE
                : new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, "Creating " + NAME + " failed: " + error.message()));
    }

    /** Returns the state partition in a shard, or -1 if the shard is newer than the topic's image. */
    public static int partitionOf(TopicImage stateTopic, int shardId) {
        int index = ShardImage.index(shardId);
        for (int i = 0; i < stateTopic.placements().size(); i++) {
            // Each placement reaches from its first shard to the end of the pool as it was at the time.
            Placement placement = stateTopic.placements().get(i);
            if (placement.poolId() == ShardImage.poolId(shardId)
                    && index >= placement.first()
                    && index < placement.modulus()) {
                return placement.fromPartition() + index - placement.first();
            }
        }
        return -1;
    }
}
