package io.braid.broker.group.record;

import org.apache.kafka.common.Uuid;

/**
 * A group has started to read a topic. See {@code AddedPartitions}.
 *
 * @param partitionCount the topic's partition count at that time, or 0 in a tombstone
 */
public record TopicStarted(String groupId, Uuid topicId, int partitionCount) implements GroupRecord {
    public static TopicStarted tombstone(String groupId, Uuid topicId) {
        return new TopicStarted(groupId, topicId, 0);
    }

    public boolean isTombstone() {
        return partitionCount == 0;
    }
}
