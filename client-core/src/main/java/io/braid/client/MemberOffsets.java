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
 *     topics, which a copy loses unless you use {@link #withOffsets}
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

    /** Returns other offsets for the same member. They keep the known topic ids, so they cannot reach a re-created topic. */
    public MemberOffsets withOffsets(Map<TopicPartition, OffsetAndMetadata> chosen) {
        IdentifiedOffsets known = IdentifiedOffsets.of(this);
        return new MemberOffsets(
                groupId,
                memberId,
                epoch,
                instanceId,
                new IdentifiedOffsets(chosen, known.topicIds(), known.metadataVersion()));
    }
}
