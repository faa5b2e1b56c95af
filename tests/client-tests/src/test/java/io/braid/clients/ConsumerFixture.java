package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import io.braid.client.producer.Serializer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Creates topics whose record values identify their position, and consumers that read them. */
abstract class ConsumerFixture {
    static final Duration SOON = Duration.ofMillis(100);

    abstract String bootstrap();

    ConsumerBuilder<String, String> builder() {
        return Consumer.builder(bootstrap(), Deserializer.string(), Deserializer.string())
                .offsetReset(OffsetReset.earliest());
    }

    static Collection<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(p -> new TopicPartition(topic, p))
                .toList();
    }

    /** Writes value i to partition i modulo the partition count. */
    final void fill(String topic, int partitions, int from, int to, CompressionCodec codec) {
        try (Producer<String, String> producer = Producer.builder(bootstrap(), Serializer.string(), Serializer.string())
                .compression(codec)
                .batchBytes(4096)
                .build()) {
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            for (int i = from; i < to; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, "key-" + i, "value-" + i)));
            }
            producer.flush();
            sent.forEach(CompletableFuture::join);
        }
    }

    /**
     * Creates a topic for records with old timestamps, which Kafka would otherwise delete in its first retention check,
     * 30 s after startup.
     */
    final void createWithoutRetention(String topic) throws Exception {
        RoundTrips.createTopic(bootstrap(), topic, 1, Map.of("retention.ms", "-1"));
    }

    final void createAndFill(String topic, int partitions, int records) throws Exception {
        RoundTrips.createTopic(bootstrap(), topic, partitions, Map.of());
        fill(topic, partitions, 0, records, CompressionCodec.NONE);
    }

    static List<ConsumerRecord<String, String>> read(Consumer<String, String> consumer, int count) {
        List<ConsumerRecord<String, String>> read = new ArrayList<>();
        await(
                () -> {
                    consumer.poll(SOON).forEach(read::add);
                    return read.size() >= count;
                },
                () -> "only " + read.size() + " of " + count);
        return read;
    }

    static void await(BooleanSupplier condition, Supplier<String> otherwise) {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(2))
                    .until(condition::getAsBoolean);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(otherwise.get(), e);
        }
    }

    /** Asserts that every value in the range written by {@link #fill} was read once, in partition order. */
    static void assertInOrder(List<ConsumerRecord<String, String>> read, int partitions, int from, int to) {
        Map<Integer, List<String>> byPartition = new HashMap<>();
        read.forEach(record -> byPartition
                .computeIfAbsent(record.partition(), p -> new ArrayList<>())
                .add(record.value()));
        for (int p = 0; p < partitions; p++) {
            int partition = p;
            assertThat(byPartition.getOrDefault(p, List.of()))
                    .as("partition %d", p)
                    .isEqualTo(IntStream.range(from, to)
                            .filter(i -> i % partitions == partition)
                            .mapToObj(i -> "value-" + i)
                            .toList());
        }
    }
}
