package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * The tombstone of an offset that expired or was deleted, possibly with its topic.
 *
 * @param topicId the topic's id at the time of the commit, or zero if the log does not store it
 */
public record OffsetRemoved(String groupId, String topic, Uuid topicId, int partition) implements GroupRecord {
    public OffsetRemoved {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(topicId);
    }
}
