package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A group has committed an offset.
 *
 * @param topicId the topic that has the name: one that is made anew under an old name starts without offsets
 */
public record OffsetCommitted(String groupId, String topic, Uuid topicId, int partition, CommittedOffset offset)
        implements GroupRecord {
    public OffsetCommitted {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(topicId);
        Objects.requireNonNull(offset);
    }
}
