package io.braid.perf.measure;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.consumer.RebalanceListener;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Adapts Braid's consumer. */
final class BraidLoadConsumer implements LoadConsumer {
    private static final Duration CLOSE = Duration.ofSeconds(5);

    private final Consumer<byte[], byte[]> consumer;

    BraidLoadConsumer(Consumer<byte[], byte[]> consumer) {
        this.consumer = consumer;
    }

    /** Creates a consumer; throws IllegalArgumentException for unsupported settings. */
    static BraidLoadConsumer of(Brokers brokers, Map<String, String> kafkaSettings) {
        if (!kafkaSettings.isEmpty()) {
            throw new IllegalArgumentException("Braid's consumer does not accept kafka-clients settings");
        }
        return new BraidLoadConsumer(Consumer.builder(brokers.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .client(client -> brokers.applyTo(client.clientId("braid-perf")))
                .offsetReset(OffsetReset.earliest())
                .build());
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
    }

    @Override
    public void seekToBeginning(Collection<TopicPartition> partitions) {
        consumer.seekToBeginning(partitions);
    }

    @Override
    public void subscribe(String topic, Assignments assignments) {
        consumer.subscribe(List.of(topic), new RebalanceListener() {
            @Override
            public void onAssigned(PartitionSet added) {
                assignments.onAssigned(added.toTopicPartitions());
            }

            @Override
            public void onRevoked(PartitionSet revoked) {
                assignments.onRevoked(revoked.toTopicPartitions());
            }

            @Override
            public void onLost(PartitionSet lost) {
                assignments.onRevoked(lost.toTopicPartitions());
            }
        });
    }

    @Override
    public int poll(Duration timeout, RecordVisitor visitor) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
        for (ConsumerRecord<byte[], byte[]> record : records) {
            visitor.onRecord(record.topic(), record.partition(), record.offset(), record.value());
        }
        return records.count();
    }

    @Override
    public void commit(Map<TopicPartition, Long> nextOffsets) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        nextOffsets.forEach((partition, offset) -> offsets.put(partition, new OffsetAndMetadata(offset)));
        consumer.commit(offsets);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions);
    }

    @Override
    public void close() {
        consumer.close(CLOSE);
    }
}
