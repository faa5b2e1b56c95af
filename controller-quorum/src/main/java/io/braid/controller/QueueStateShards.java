package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/** Decides the partitions of {@code __share_group_state}: exactly one in each shard of every pool. Pure. */
final class QueueStateShards {
    private static final String NAME = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

    private QueueStateShards() {}

    /** Returns whether a name denotes the state topic. With an older metadata.version, it denotes an unused internal topic. */
    static boolean isStateTopic(String name, ClusterImage image) {
        return image.metadataVersion() >= MetadataVersion.SHARE_GROUPS && name.equals(NAME);
    }

    /** Extends a decision with the state partitions for the shards that it creates. */
    static Decision follow(Decision decision, ClusterImage image) {
        Optional<MetadataRecord> change =
                isStateTopic(NAME, image) ? addPartitions(decision, image) : deleteUnusedTopic(decision, image);
        if (change.isEmpty()) {
            return decision;
        }
        List<MetadataRecord> records = new ArrayList<>(decision.records());
        records.add(change.get());
        return new Decision(records, decision.result());
    }

    private static Optional<MetadataRecord> addPartitions(Decision decision, ClusterImage image) {
        if (decision.records().stream().noneMatch(record -> ViewShards.addsShard(record, image))) {
            return Optional.empty();
        }
        ClusterImage then = image.apply(image.version(), decision.records());
        return then.topic(NAME).flatMap(topic -> {
            ViewShards.Cover all = ViewShards.Cover.of(topic).with(then.pools());
            return all.partitionCount() == topic.partitionCount()
                    ? Optional.empty()
                    : Optional.of(
                            new MetadataRecord.PartitionsAdded(topic.id(), all.partitionCount(), all.placements()));
        });
    }

    /**
     * Deletes a manually created topic of this name when share groups become enabled, because its partitions are in the
     * wrong shards. It is empty, because clients cannot write to internal topics.
     */
    private static Optional<MetadataRecord> deleteUnusedTopic(Decision decision, ClusterImage image) {
        boolean enables = decision.records().stream()
                .anyMatch(record -> record instanceof MetadataRecord.MetadataVersionRaised raised
                        && raised.metadataVersion() >= MetadataVersion.SHARE_GROUPS);
        return enables ? image.topic(NAME).map(topic -> new MetadataRecord.TopicDeleted(topic.id())) : Optional.empty();
    }
}
