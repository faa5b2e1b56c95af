package io.braid.protocol.fetch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Builds a consumer's ListOffsets requests, and indexes their responses. Stateless. */
public final class OffsetLookups {
    private OffsetLookups() {}

    /**
     * Builds a {@code read_uncommitted} request.
     *
     * @param query sets the timestamp of a partition, and optionally its leader epoch and tagged fields
     */
    public static ListOffsetsRequestData request(
            Collection<TopicPartition> partitions, BiConsumer<TopicPartition, ListOffsetsPartition> query) {
        Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            ListOffsetsPartition data = new ListOffsetsPartition().setPartitionIndex(partition.partition());
            query.accept(partition, data);
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(data);
        }
        return new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(new ArrayList<>(topics.values()));
    }

    /** Returns the offset or the error of each partition, in a mutable map with the order of the response. */
    public static Map<TopicPartition, ListOffsetsPartitionResponse> results(ListOffsetsResponseData response) {
        Map<TopicPartition, ListOffsetsPartitionResponse> found = new LinkedHashMap<>();
        for (var topic : response.topics()) {
            topic.partitions().forEach(one -> found.put(new TopicPartition(topic.name(), one.partitionIndex()), one));
        }
        return found;
    }
}
