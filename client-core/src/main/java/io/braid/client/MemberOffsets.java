package io.braid.client;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets that a consumer has reached, for a producer to commit in its transaction. They include the member's
 * identity at the time, so that the coordinator can reject offsets from a former member (KIP-447). Immutable.
 *
 * @param memberId the member id, or the empty string for a consumer with manual assignment
 * @param epoch the member epoch (consumer protocol) or generation (classic protocol), or -1 outside the group
 * @param instanceId the instance id of a static member
 * @param offsets the offset of the next record to read in each partition. A consumer's map also carries the ids of its
 *     topics, which a copy loses
 */
public record MemberOffsets(
        String groupId,
        String memberId,
        int epoch,
        Optional<String> instanceId,
        Map<TopicPartition, OffsetAndMetadata> offsets) {
    public MemberOffsets {
        Objects.requireNonNull(groupId, "groupId");
        Objects.requireNonNull(memberId, "memberId");
        Objects.requireNonNull(instanceId, "instanceId");
        offsets = offsets instanceof IdentifiedOffsets ? offsets : Map.copyOf(offsets);
    }
}
