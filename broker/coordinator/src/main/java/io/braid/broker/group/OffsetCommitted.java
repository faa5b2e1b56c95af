package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A group has committed an offset.
 *
 * @param topicId ties the offset to this topic, so that a recreated topic starts without offsets
 */
public record OffsetCommitted(String groupId, String topic, Uuid topicId, int partition, CommittedOffset offset)
        implements GroupRecord {
    public OffsetCommitted {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(topicId);
        Objects.requireNonNull(offset);
    }

    OffsetRemoved tombstone() {
        return new OffsetRemoved(groupId, topic, topicId, partition);
    }
}
