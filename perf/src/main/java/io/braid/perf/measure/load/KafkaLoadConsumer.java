package io.braid.perf.measure.load;

import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Adapts and owns a kafka-clients consumer.
 *
 * @param leaves whether closing leaves the group, rather than letting the session time out
 */
public record KafkaLoadConsumer(KafkaConsumer<byte[], byte[]> consumer, boolean leaves) implements LoadConsumer {
    private static final Duration COMMIT = Duration.ofSeconds(10);
    private static final Duration CLOSE = Duration.ofSeconds(5);

    static KafkaLoadConsumer of(Brokers brokers, Map<String, String> overrides) {
        Map<String, Object> config = new HashMap<>(overrides);
        config.putIfAbsent("client.id", "braid-perf");
        config.putIfAbsent("enable.auto.commit", false);
        config.putIfAbsent("auto.offset.reset", "earliest");
        return new KafkaLoadConsumer(brokers.consumer(config), true);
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
        consumer.subscribe(List.of(topic), listener);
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
        consumer.commitSync(offsets, COMMIT);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions);
    }

    @Override
    public void close() {
        var membership = leaves ? GroupMembershipOperation.DEFAULT : GroupMembershipOperation.REMAIN_IN_GROUP;
        consumer.close(CloseOptions.timeout(CLOSE).withGroupMembershipOperation(membership));
    }
}
