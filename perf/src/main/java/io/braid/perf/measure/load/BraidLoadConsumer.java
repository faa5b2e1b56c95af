package io.braid.perf.measure.load;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.consumer.RebalanceListener;
import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Adapts and owns a Braid consumer. */
public record BraidLoadConsumer(Consumer<byte[], byte[]> consumer) implements LoadConsumer {
    private static final Duration CLOSE = Duration.ofSeconds(5);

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
    public void assignFromBeginning(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    @Override
    public void subscribe(String topic, ConsumerRebalanceListener listener) {
        consumer.subscribe(List.of(topic), new RebalanceListener() {
            @Override
            public void onAssigned(PartitionSet added) {
                listener.onPartitionsAssigned(added.toTopicPartitions());
            }

            @Override
            public void onRevoked(PartitionSet revoked) {
                listener.onPartitionsRevoked(revoked.toTopicPartitions());
            }

            @Override
            public void onLost(PartitionSet lost) {
                listener.onPartitionsLost(lost.toTopicPartitions());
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
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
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
