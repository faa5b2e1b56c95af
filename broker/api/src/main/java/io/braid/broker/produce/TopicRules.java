package io.braid.broker.produce;

import io.braid.broker.config.TopicSettings;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.config.Durability;
import java.util.List;
import java.util.Optional;

/** Provides each topic's rules for produced batches. Thread-safe; called by every produce, so it must be fast. */
@FunctionalInterface
public interface TopicRules {
    /** The batch rules, the conditions for acks=all and for other writes, the parts with schema validation, and key.index. */
    record Settings(
            BatchRules batch,
            Durability acksAll,
            Durability acksLeader,
            List<TopicSettings.Schema> validated,
            boolean keyIndex) {
        public Settings(BatchRules batch, int minInSyncReplicas) {
            this(batch, Durability.replicated(minInSyncReplicas), Durability.NONE, List.of(), false);
        }

        Settings with(BatchRules rules) {
            return new Settings(rules, acksAll, acksLeader, validated, keyIndex);
        }
    }

    Settings of(ClusterImage image, TopicImage topic);

    /** Returns why all writes to a topic are currently blocked, or empty if they are allowed. */
    default Optional<String> writeBlock(ClusterImage image, TopicImage topic) {
        return Optional.empty();
    }

    /** Counts appended bytes toward {@link #writeBlock}. Called from any thread. */
    default void onAppended(String topic, long bytes) {}
}
