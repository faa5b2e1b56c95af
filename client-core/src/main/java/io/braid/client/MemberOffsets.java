package io.braid.client;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The offsets that a consumer has reached, for a producer to commit in its transaction. They include the member's
 * identity at the time, so that the coordinator can reject offsets from a former member (KIP-447). Immutable.
 *
 * @param memberId the member id, or the empty string for a consumer with manual assignment
 * @param epoch the member epoch (consumer protocol) or generation (classic protocol), or -1 outside the group
 * @param instanceId the instance id of a static member
 * @param offsets the offset of the next record to read in each partition
 * @param topicIds the ids of the topics that were read, by name, so that no offset reaches a re-created topic
 * @param metadataVersion a metadata version by which those topics had been created, or 0 on Kafka
 */
public record MemberOffsets(
        String groupId,
        String memberId,
        int epoch,
        Optional<String> instanceId,
        Map<TopicPartition, OffsetAndMetadata> offsets,
        Map<String, Uuid> topicIds,
        long metadataVersion) {
    public MemberOffsets {
        Objects.requireNonNull(groupId, "groupId");
        Objects.requireNonNull(memberId, "memberId");
        Objects.requireNonNull(instanceId, "instanceId");
        offsets = Map.copyOf(offsets);
        topicIds = Map.copyOf(topicIds);
    }

    /** Creates offsets that identify their topics only by name. */
    public MemberOffsets(
            String groupId,
            String memberId,
            int epoch,
            Optional<String> instanceId,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        this(groupId, memberId, epoch, instanceId, offsets, Map.of(), 0);
    }

    /** Returns these offsets with the ids of their topics. */
    public MemberOffsets withTopicIds(Map<String, Uuid> ids, long version) {
        return new MemberOffsets(groupId, memberId, epoch, instanceId, offsets, ids, version);
    }
}
