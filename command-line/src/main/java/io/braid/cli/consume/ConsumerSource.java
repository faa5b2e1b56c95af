package io.braid.cli.consume;

import io.braid.cli.console.Failure;
import io.braid.cli.offsets.ViewShifts;
import io.braid.client.ClusterClient;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.ConsumerConfig;
import io.braid.client.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.TopicPartition;

/** Reads records with a consumer that uses manual partition assignment. */
final class ConsumerSource implements RecordSource {
    private final ConsumerConfig config;
    private final Consumer<byte[], byte[]> consumer;

    ConsumerSource(ConsumerBuilder<byte[], byte[]> builder) {
        this.config = builder.config();
        this.consumer = builder.build();
    }

    /** Queries a broker directly unless auto-creation is on, because the consumer would wait for a missing topic. */
    @Override
    public OptionalInt partitionCount(String topic) {
        if (config.client().autoCreateTopics()) {
            return OptionalInt.of(consumer.partitionCount(topic));
        }
        try (ClusterClient cluster = ClusterClient.open(config.client())) {
            return cluster.countPartitions(topic).join();
        } catch (CompletionException e) {
            throw Failure.root(e) instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        consumer.assign(partitions);
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return consumer.beginningOffsets(partitions);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return consumer.endOffsets(partitions);
    }

    @Override
    public Map<TopicPartition, Long> rewindInViews(Map<TopicPartition, Long> offsets, long records) {
        try (ClusterClient cluster = ClusterClient.open(config.client())) {
            return ViewShifts.shift(cluster, config.isolation(), offsets, -records);
        }
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
    }

    @Override
    public Iterable<ConsumerRecord<byte[], byte[]>> poll(Duration timeout) {
        return consumer.poll(timeout);
    }

    @Override
    public long position(TopicPartition partition) {
        return consumer.position(partition);
    }

    @Override
    public void close() {
        consumer.close();
    }
}
