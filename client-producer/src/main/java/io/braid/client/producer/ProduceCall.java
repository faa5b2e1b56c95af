package io.braid.client.producer;

import io.braid.client.routing.BrokerNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.agrona.collections.Long2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/** Builds one Produce request and matches the partition responses to its batches. Owned by the event loop. */
final class ProduceCall {
    /** The first version that identifies topics by id. */
    static final short FIRST_VERSION_WITH_IDS = 13;

    private final List<Batch> batches;
    /**
     * The topics by the ids used in the request. A topic may be recreated with another id before the response arrives.
     */
    private final Map<Uuid, TopicState> named = new HashMap<>();

    ProduceCall(List<Batch> batches) {
        this.batches = batches;
    }

    List<Batch> batches() {
        return batches;
    }

    /** Returns whether all topics have ids. */
    boolean hasIds() {
        return batches.stream().noneMatch(batch -> id(batch.partition.topic).equals(Uuid.ZERO_UUID));
    }

    private static Uuid id(TopicState topic) {
        return topic.route().id();
    }

    /** Builds the request. It retains the memory of the batches until it is sent or discarded. */
    ProduceRequestData request(short version, Acks acks, int timeoutMs, Optional<String> transactionalId) {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(transactionalId.orElse(null))
                .setAcks(acks.code())
                .setTimeoutMs(timeoutMs);
        IdentityHashMap<TopicState, TopicProduceData> topics = new IdentityHashMap<>();
        for (Batch batch : batches) {
            TopicState topic = batch.partition.topic;
            TopicProduceData data = topics.get(topic);
            if (data == null) {
                data = new TopicProduceData();
                if (version >= FIRST_VERSION_WITH_IDS) {
                    data.setTopicId(id(topic));
                    named.put(data.topicId(), topic);
                } else {
                    data.setName(topic.name);
                }
                topics.put(topic, data);
                request.topicData().add(data);
            }
            PartitionProduceData one = new PartitionProduceData()
                    .setIndex(batch.partition.partition)
                    .setRecords(BatchWriter.records(batch));
            if (batch.hasCondition()) {
                batch.condition.addTo(one);
            }
            data.partitionData().add(one);
        }
        return request;
    }

    /** The broker's response for one batch. */
    record BatchResponse(Batch batch, PartitionProduceResponse response) {}

    /** Matches the partition responses to the batches. Batches without a response are omitted. */
    List<BatchResponse> matchResponses(ProduceResponseData response) {
        Map<String, TopicState> byName = new HashMap<>();
        Long2ObjectHashMap<Batch> byPartition = new Long2ObjectHashMap<>();
        for (Batch batch : batches) {
            TopicState topic = batch.partition.topic;
            byName.put(topic.name, topic);
            byPartition.put(batch.partition.key(), batch);
        }
        List<BatchResponse> responses = new ArrayList<>(batches.size());
        for (TopicProduceResponse topicResponse : response.responses()) {
            TopicState topic = topicResponse.name().isEmpty()
                    ? named.get(topicResponse.topicId())
                    : byName.get(topicResponse.name());
            if (topic == null) {
                continue;
            }
            for (PartitionProduceResponse partition : topicResponse.partitionResponses()) {
                Batch batch = byPartition.remove(PartitionState.key(topic.index, partition.index()));
                if (batch != null) {
                    responses.add(new BatchResponse(batch, partition));
                }
            }
        }
        return responses;
    }

    /** Returns the broker endpoints that accompany the leader hints in a response. */
    static List<BrokerNode> nodes(ProduceResponseData response) {
        return response.nodeEndpoints().stream()
                .map(n -> new BrokerNode(n.nodeId(), n.host(), n.port(), n.rack() == null ? "" : n.rack()))
                .toList();
    }
}
