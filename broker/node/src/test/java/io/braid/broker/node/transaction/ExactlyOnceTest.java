package io.braid.broker.node.transaction;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions with real clients and a real node. */
class ExactlyOnceTest {
    private static final int PARTITIONS = 20;

    @TempDir
    Path data;

    @Test
    void abortedRecordsAreNeverReadAndCommittedRecordsAreAllRead() throws Exception {
        try (TestNode node = TestNode.start(data)) {
            create(node, "t");
            try (KafkaProducer<byte[], byte[]> producer = producer(node, "x")) {
                producer.initTransactions();
                for (int i = 0; i < 6; i++) {
                    producer.beginTransaction();
                    writeEverywhere(producer, "t", i);
                    if (i % 2 == 0) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
            }
            assertThat(read(node, "t", 3 * PARTITIONS)).containsExactlyInAnyOrderEntriesOf(numbered(0, 2, 4));
        }
        try (TestNode node = TestNode.start(data)) {
            assertThat(read(node, "t", 3 * PARTITIONS))
                    .as("after a restart")
                    .containsExactlyInAnyOrderEntriesOf(numbered(0, 2, 4));
        }
    }

    @Test
    void onlyReadUncommittedConsumersReadPastAnOpenTransaction() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = producer(node, "x");
                KafkaProducer<byte[], byte[]> plain = node.producer()) {
            create(node, "t");
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("t", 0, 1)).get(60, TimeUnit.SECONDS);
            plain.send(record("t", 0, 2)).get(60, TimeUnit.SECONDS);
            assertThat(end(admin, IsolationLevel.READ_COMMITTED)).isZero();
            assertThat(end(admin, IsolationLevel.READ_UNCOMMITTED)).isEqualTo(2);

            TransactionDescription open =
                    admin.describeTransactions(List.of("x")).description("x").get(60, TimeUnit.SECONDS);
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(open.topicPartitions()).containsExactly(new TopicPartition("t", 0));
            assertThat(admin.listTransactions().all().get(60, TimeUnit.SECONDS))
                    .singleElement()
                    .satisfies(one -> assertThat(one.transactionalId()).isEqualTo("x"));

            producer.commitTransaction();
            assertThat(read(node, "t", 2)).isEqualTo(Map.of(0, List.of(1, 2)));
        }
    }

    @Test
    void secondProducerWithTheSameTransactionalIdFencesTheFirst() throws Exception {
        try (TestNode node = TestNode.start(data);
                KafkaProducer<byte[], byte[]> first = producer(node, "x");
                KafkaProducer<byte[], byte[]> second = producer(node, "x")) {
            create(node, "t");
            first.initTransactions();
            first.beginTransaction();
            first.send(record("t", 0, 1)).get(60, TimeUnit.SECONDS);
            second.initTransactions();
            assertThatThrownBy(first::commitTransaction)
                    .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
            second.beginTransaction();
            writeEverywhere(second, "t", 2);
            second.commitTransaction();
            assertThat(read(node, "t", PARTITIONS)).containsExactlyInAnyOrderEntriesOf(numbered(2));
        }
    }

    @Test
    void resultsAndOffsetsOfAConsumerAreCommittedTogether() throws Exception {
        try (TestNode node = TestNode.start(data, "group.initial.rebalance.delay.ms", "0");
                KafkaProducer<byte[], byte[]> source = node.producer();
                KafkaConsumer<byte[], byte[]> consumer = consumer(node, "g");
                KafkaProducer<byte[], byte[]> producer = producer(node, "x")) {
            create(node, "in");
            create(node, "out");
            writeEverywhere(source, "in", 1);
            source.flush();
            producer.initTransactions();
            consumer.subscribe(List.of("in"));
            AtomicInteger processed = new AtomicInteger();
            AtomicBoolean aborted = new AtomicBoolean();
            await("all input records are processed").until(() -> {
                var polled = consumer.poll(Duration.ofMillis(100));
                if (polled.isEmpty()) {
                    return false;
                }
                ConsumerGroupMetadata group = consumer.groupMetadata();
                producer.beginTransaction();
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                for (ConsumerRecord<byte[], byte[]> one : polled) {
                    var unused = producer.send(record("out", one.partition(), one.value()[0]));
                    offsets.put(new TopicPartition("in", one.partition()), new OffsetAndMetadata(one.offset() + 1));
                }
                producer.sendOffsetsToTransaction(offsets, group);
                if (aborted.get()) {
                    producer.commitTransaction();
                    processed.addAndGet(polled.count());
                } else {
                    aborted.set(true);
                    producer.abortTransaction();
                    var committed = consumer.committed(consumer.assignment());
                    for (TopicPartition partition : consumer.assignment()) {
                        OffsetAndMetadata at = committed.get(partition);
                        consumer.seek(partition, at == null ? 0 : at.offset());
                    }
                }
                return processed.get() >= PARTITIONS;
            });
            assertThat(read(node, "out", PARTITIONS)).containsExactlyInAnyOrderEntriesOf(numbered(1));
            assertThat(consumer.committed(consumer.assignment()).values())
                    .hasSize(PARTITIONS)
                    .allMatch(offset -> offset.offset() == 1);
        }
    }

    // ---- helpers

    private static void create(TestNode node, String topic) throws Exception {
        try (Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(TestNode node, String transactionalId) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "transactional.id",
                        transactionalId,
                        "max.block.ms",
                        60_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static KafkaConsumer<byte[], byte[]> consumer(TestNode node, String group) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "group.id",
                        group,
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, int partition, int value) {
        return new ProducerRecord<>(topic, partition, null, new byte[] {(byte) value});
    }

    private static void writeEverywhere(KafkaProducer<byte[], byte[]> producer, String topic, int value) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var unused = producer.send(record(topic, partition, value));
        }
    }

    private static long end(Admin admin, IsolationLevel level) throws Exception {
        TopicPartition first = new TopicPartition("t", 0);
        return admin.listOffsets(Map.of(first, OffsetSpec.latest()), new ListOffsetsOptions(level))
                .partitionResult(first)
                .get(60, TimeUnit.SECONDS)
                .offset();
    }

    /** Returns the values that {@link #writeEverywhere} writes to each partition. */
    private static Map<Integer, List<Integer>> numbered(Integer... values) {
        Map<Integer, List<Integer>> all = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            all.put(partition, List.of(values));
        }
        return all;
    }

    /** Reads at least {@code count} committed records, and then any others that are available. */
    private static Map<Integer, List<Integer>> read(TestNode node, String topic, int count) {
        Map<Integer, List<Integer>> found = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(node, "reader")) {
            List<TopicPartition> all = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                all.add(new TopicPartition(topic, partition));
            }
            consumer.assign(all);
            consumer.seekToBeginning(all);
            await(count + " records of " + topic + " are consumed").until(() -> {
                var polled = consumer.poll(Duration.ofMillis(200));
                polled.forEach(one -> found.computeIfAbsent(one.partition(), id -> new ArrayList<>())
                        .add((int) one.value()[0]));
                return polled.isEmpty()
                        && found.values().stream().mapToInt(List::size).sum() >= count;
            });
        }
        return found;
    }
}
