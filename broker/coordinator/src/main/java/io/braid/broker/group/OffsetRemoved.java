package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A committed offset is gone: deleted, expired, or its topic was.
 *
 * @param topicId of the topic when the offset was committed; zero where the log does not say
 */
public record OffsetRemoved(String groupId, String topic, Uuid topicId, int partition) implements GroupRecord {
    public OffsetRemoved {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(topicId);
    }
}
