package io.braid.perf.wire;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Builds the requests that list partitions. Each function argument receives a position in that list. Pure. */
public final class Requests {
    private static final int TIMEOUT_MS = 60_000;

    // The defaults of Kafka's consumer.
    private static final int PARTITION_MAX_BYTES = 1 << 20;
    private static final int MAX_WAIT_MS = 500;

    private Requests() {}

    /** Returns a request with {@code acks=all} and one batch per partition. */
    public static ProduceRequestData produce(List<TopicPartition> partitions, IntFunction<MemoryRecords> batch) {
        List<TopicProduceData> topics = byTopic(
                partitions,
                i -> new PartitionProduceData()
                        .setIndex(partitions.get(i).partition())
                        .setRecords(batch.apply(i)),
                (name, entries) -> new TopicProduceData().setName(name).setPartitionData(entries));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData().addAll(topics);
        return request;
    }

    /** Returns a request without a fetch session. */
    public static FetchRequestData fetch(List<TopicPartition> partitions, int maxBytes, IntToLongFunction offset) {
        List<FetchTopic> topics = byTopic(
                partitions,
                i -> new FetchPartition()
                        .setPartition(partitions.get(i).partition())
                        .setFetchOffset(offset.applyAsLong(i))
                        .setPartitionMaxBytes(PARTITION_MAX_BYTES),
                (name, entries) -> new FetchTopic().setTopic(name).setPartitions(entries));
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(MAX_WAIT_MS)
                .setMaxBytes(maxBytes)
                .setTopics(topics);
    }

    public static ListOffsetsRequestData listOffsets(List<TopicPartition> partitions, long timestamp) {
        List<ListOffsetsTopic> topics = byTopic(
                partitions,
                i -> new ListOffsetsPartition()
                        .setPartitionIndex(partitions.get(i).partition())
                        .setTimestamp(timestamp),
                (name, entries) -> new ListOffsetsTopic().setName(name).setPartitions(entries));
        return new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(topics);
    }

    /** Creates an entry for each partition, and then one for each topic from its name and partition entries. */
    public static <T, P> List<T> byTopic(
            List<TopicPartition> partitions, IntFunction<P> partition, BiFunction<String, List<P>, T> topic) {
        Map<String, List<P>> entries = new LinkedHashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            entries.computeIfAbsent(partitions.get(i).topic(), name -> new ArrayList<>())
                    .add(partition.apply(i));
        }
        List<T> topics = new ArrayList<>(entries.size());
        entries.forEach((name, ofTopic) -> topics.add(topic.apply(name, ofTopic)));
        return topics;
    }
}
