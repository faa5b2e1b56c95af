package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.utils.Utils;

/** Encodes the messages that classic group members exchange through the coordinator, with Apache Kafka's codec. Stateless. */
final class ConsumerProtocolCodec {
    private ConsumerProtocolCodec() {}

    static byte[] subscription(
            Collection<String> topics,
            Optional<ByteBuffer> userData,
            PartitionSet owned,
            int generation,
            Optional<String> rackId) {
        Subscription subscription = new Subscription(
                List.copyOf(topics), userData.orElse(null), List.copyOf(owned.toTopicPartitions()), generation, rackId);
        return Utils.toArray(ConsumerProtocol.serializeSubscription(subscription));
    }

    /** @throws SchemaException if the bytes are not a valid subscription */
    static Subscription subscription(byte[] bytes, Optional<String> instanceId) {
        Subscription subscription = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(bytes));
        subscription.setGroupInstanceId(instanceId);
        return subscription;
    }

    static byte[] assignment(Assignment assignment) {
        return Utils.toArray(ConsumerProtocol.serializeAssignment(assignment));
    }

    /**
     * Parses an assignment. An empty array means no partitions.
     *
     * @throws SchemaException if the bytes are not a valid assignment
     */
    static Assignment assignment(byte[] bytes) {
        try {
            return bytes.length == 0
                    ? new Assignment(List.of())
                    : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes));
        } catch (SchemaException e) {
            throw new SchemaException("invalid consumer protocol assignment", e);
        }
    }
}
