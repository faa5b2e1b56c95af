package io.braid.broker.produce;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Optional;

/** Provides each topic's rules for produced batches. Thread-safe; called by every produce, so it must be fast. */
@FunctionalInterface
public interface TopicRules {
    /** The batch rules and the number of in-sync replicas that acks=all requires. */
    record Settings(BatchRules batch, int minInSyncReplicas) {}

    Settings of(ClusterImage image, TopicImage topic);

    /** Returns why all writes to a topic are currently blocked, or empty if they are allowed. */
    default Optional<String> writeBlock(ClusterImage image, TopicImage topic) {
        return Optional.empty();
    }
}
