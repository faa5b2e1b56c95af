package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Maintains {@link TopicImage#PLACEMENT_EPOCH}, and keeps the homes of keys fixed while a topic has a partitioner. Pure. */
final class PlacementEpochs {
    private PlacementEpochs() {}

    /** Puts the topic's epoch into its next configs, and raises it if they introduce another partitioner, or remove the original one. */
    static void update(TopicImage topic, Map<String, String> next, int metadataVersion) {
        KeyPlacement old = topic.keyPlacement();
        KeyPartitioner partitioner = partitionerIn(next);
        boolean counts = partitioner != KeyPartitioner.NONE
                || (old.epoch() == 0 && metadataVersion >= MetadataVersion.REMOVED_PARTITIONERS);
        int epoch = old.epoch() + (counts && partitioner != old.partitioner() ? 1 : 0);
        next.compute(TopicImage.PLACEMENT_EPOCH, (key, value) -> epoch == 0 ? null : Integer.toString(epoch));
    }

    /** Returns the configs of a link's new topic. A link copies records without validating them, and settings separately. */
    static Configs ofCopy(Configs configs) {
        return partitionerIn(configs) == KeyPartitioner.NONE
                ? configs
                : Configs.of(Map.of(TopicImage.PLACEMENT_EPOCH, "1")).over(configs);
    }

    /** Returns why the topic cannot have these configs, if it cannot. */
    static Optional<String> check(TopicImage topic, Map<String, String> next) {
        KeyPartitioner partitioner = partitionerIn(next);
        return partitioner == KeyPartitioner.NONE || topic.storesUserRecords() || topic.isStaged()
                ? Optional.empty()
                : Optional.of(KeyPartitioner.CONFIG + "=" + partitioner.value() + " does not apply to " + topic.name()
                        + ", because clients cannot write to views or internal topics");
    }

    /** Rejects added partitions if they would move keys or split a stream. */
    static Optional<Item> rejectGrowth(TopicImage topic) {
        if (StreamSettings.isStream(topic)) {
            return Optional.of(Item.failed(
                    topic,
                    Errors.INVALID_PARTITIONS,
                    "the topic " + topic.name() + " is a stream, which has exactly one partition"));
        }
        KeyPartitioner partitioner = topic.keyPlacement().partitioner();
        return partitioner == KeyPartitioner.NONE
                ? Optional.empty()
                : Optional.of(Item.failed(
                        topic,
                        Errors.INVALID_PARTITIONS,
                        "the topic " + topic.name() + " has " + KeyPartitioner.CONFIG + "=" + partitioner.value()
                                + ", and more partitions would move its keys; remove " + KeyPartitioner.CONFIG
                                + ", add the partitions, and set it again"));
    }

    private static KeyPartitioner partitionerIn(Map<String, String> configs) {
        return KeyPartitioner.named(configs.get(KeyPartitioner.CONFIG));
    }
}
