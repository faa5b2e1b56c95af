package io.braid.broker.group.assignment;

import io.braid.image.ClusterImage;
import io.braid.protocol.DuplicateKeys;
import io.braid.protocol.scan.RangeSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;

/**
 * Encodes and decodes the subscriptions and assignments that consumers embed in the classic protocol. Topic names are
 * resolved with the metadata image, and unknown topics are omitted.
 */
public final class ClassicConsumerCodec {

    private ClassicConsumerCodec() {}

    /**
     * A decoded subscription.
     *
     * @param topics sorted, without duplicates
     * @param owned the member's current partitions; empty with an eager assignor, which revokes everything before
     *     joining
     */
    public record Subscription(List<String> topics, String rackId, PartitionSet owned) {}

    /** Decodes a subscription, or returns empty if the bytes are invalid. */
    public static Optional<Subscription> subscription(byte[] bytes, ClusterImage image) {
        try {
            ConsumerProtocolSubscription s =
                    ConsumerProtocol.deserializeConsumerProtocolSubscription(DuplicateKeys.checkedSubscription(bytes));
            Map<Uuid, RangeSet> owned = new HashMap<>();
            s.ownedPartitions().forEach(topic -> add(owned, topic.topic(), topic.partitions(), image));
            String rack = s.rackId() == null ? "" : s.rackId();
            return Optional.of(new Subscription(List.copyOf(new TreeSet<>(s.topics())), rack, PartitionSet.of(owned)));
        } catch (RuntimeException e) {
            return Optional.empty(); // the bytes are opaque, so they need not be valid
        }
    }

    /** Decodes an assignment, or returns the empty set if the bytes are empty or invalid. */
    public static PartitionSet assignment(byte[] bytes, ClusterImage image) {
        return validAssignment(bytes, image).orElse(PartitionSet.EMPTY);
    }

    /** Decodes an assignment, or returns empty if the bytes are invalid. */
    public static Optional<PartitionSet> validAssignment(byte[] bytes, ClusterImage image) {
        Map<Uuid, RangeSet> assigned = new HashMap<>();
        if (bytes.length == 0) {
            return Optional.of(PartitionSet.EMPTY);
        }
        try {
            ConsumerProtocol.deserializeConsumerProtocolAssignment(DuplicateKeys.checkedAssignment(bytes))
                    .assignedPartitions()
                    .forEach(topic -> add(assigned, topic.topic(), topic.partitions(), image));
        } catch (RuntimeException e) {
            return Optional.empty(); // the bytes are opaque, so they need not be valid
        }
        return Optional.of(PartitionSet.of(assigned));
    }

    /** Returns the highest partition of each topic in an assignment, even if it is unknown. Ignores invalid bytes. */
    public static Map<String, Integer> highestPartitions(byte[] bytes) {
        Map<String, Integer> highest = new HashMap<>();
        try {
            ConsumerProtocol.deserializeConsumerProtocolAssignment(DuplicateKeys.checkedAssignment(bytes))
                    .assignedPartitions()
                    .forEach(topic -> topic.partitions().forEach(p -> highest.merge(topic.topic(), p, Math::max)));
        } catch (RuntimeException e) {
            return Map.of();
        }
        return highest;
    }

    /** Encodes an assignment in the same version as the member's subscription. */
    public static byte[] assignment(PartitionSet assigned, byte[] subscription, ClusterImage image) {
        ConsumerProtocolAssignment assignment = new ConsumerProtocolAssignment();
        List<ConsumerProtocolAssignment.TopicPartition> topics = new ArrayList<>();
        assigned.forEach((id, ranges) -> image.topic(id)
                .ifPresent(topic -> topics.add(new ConsumerProtocolAssignment.TopicPartition()
                        .setTopic(topic.name())
                        .setPartitions(new PartitionList(ranges)))));
        topics.forEach(assignment.assignedPartitions()::add);
        short version = ConsumerProtocol.deserializeVersion(ByteBuffer.wrap(subscription));
        short known = (short) Math.min(version, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
        ByteBuffer bytes = ConsumerProtocol.serializeAssignment(assignment, known);
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    private static void add(Map<Uuid, RangeSet> to, String name, List<Integer> partitions, ClusterImage image) {
        image.topic(name).ifPresent(topic -> {
            int[] known = partitions.stream()
                    .mapToInt(p -> p)
                    .filter(p -> p >= 0 && p < topic.partitionCount())
                    .toArray();
            to.merge(topic.id(), RangeSet.ofPartitions(known), RangeSet::union);
        });
    }
}
