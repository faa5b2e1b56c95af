package io.braid.broker.node.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.message.ShareExtensions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's share consumer on queues with order, delays and dead letters, over topics and views. Each test names its group after its topic. */
class QueueDeliveryTest {
    private static final int SEGMENT_BYTES = 1 << 20;

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "shards.per.pool",
                "1",
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "log.cleaner.backoff.ms",
                "100",
                "log.segment.bytes",
                "" + SEGMENT_BYTES,
                "group.share.min.heartbeat.interval.ms",
                "100",
                "group.share.heartbeat.interval.ms",
                "100");
        admin = node.admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void aStuckKeyBlocksOnlyItself(String codec) throws Exception {
        String topic = queue("keys-" + codec, false, "share.ordering", "key", "share.retry.backoff.ms", "600000");
        try (var producer = node.producer("compression.type", codec)) {
            IntStream.range(0, 600).forEach(i -> send(producer, record(topic, "k" + i % 30, i)));
        }

        List<Integer> received =
                work("keys-" + codec, 581, value -> value == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);

        Map<Integer, List<Integer>> byKey = received.stream().collect(Collectors.groupingBy(value -> value % 30));
        assertThat(byKey.remove(0)).containsExactly(0);
        assertThat(byKey.values())
                .hasSize(29)
                .allSatisfy(values -> assertThat(values).hasSize(20).isSorted().doesNotHaveDuplicates());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delaysApplyAndInvalidOnesAreDeadLettered(boolean view) throws Exception {
        String name = "delays-" + view;
        create("dlq." + name, Map.of("errors.deadletterqueue.group.enable", "true"));
        String topic = queue(
                name,
                view,
                "share.ordering",
                "none",
                "errors.deadletterqueue.topic.name",
                "dlq." + name,
                "errors.deadletterqueue.copy.record.enable",
                "true");
        long dueMs;
        try (var producer = node.producer("compression.type", "lz4")) {
            send(producer, delayed(topic, 0, ShareExtensions.DELIVER_AFTER, "PT1H"));
            dueMs = System.currentTimeMillis() + 1800;
            producer.flush(); // an invalid record fails its entire batch
            assertThatThrownBy(() -> producer.send(delayed(topic, 1, ShareExtensions.DELIVER_AFTER, "P8D"))
                            .get())
                    .hasMessageContainingAll("braid.deliver.after='P8D'", "retention.ms");
            send(producer, delayed(topic, 2, ShareExtensions.DELIVER_AT, "" + dueMs));
            producer.flush();
            assertThatThrownBy(() -> producer.send(delayed(topic, 3, ShareExtensions.DELIVER_AT, "noon"))
                            .get())
                    .hasMessageContaining("braid.deliver.at='noon'");
            send(producer, delayed(topic, 5, ShareExtensions.DELIVER_AFTER, "P6D"));
            send(producer, record(topic, "k", 4));
        }
        try (var admin = node.admin()) {
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            var twoDays = new AlterConfigOp(new ConfigEntry("retention.ms", "172800000"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(twoDays)))
                    .all()
                    .get();
        }

        assertThat(work(name, 2, value -> {
                    assertThat(value != 2 || System.currentTimeMillis() >= dueMs)
                            .as("not early")
                            .isTrue();
                    return value == 2 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
                }))
                .containsExactlyInAnyOrder(2, 4);

        var letters =
                read("dlq." + name, 2).stream().collect(Collectors.toMap(QueueDeliveryTest::value, letter -> letter));
        assertThat(header(letters.get(5), "message")).contains("braid.deliver.after='P6D'", "retention.ms");
        assertThat(Stream.of("topic", "partition", "offset", "group", "delivery.count")
                        .map(key -> header(letters.get(2), key)))
                .containsExactly(topic, "0", "1", name, "1");
    }

    @Test
    void wellCompressedRecordsKeepTheirContentAsDeadLetters() throws Exception {
        create("dlq.mail", Map.of("errors.deadletterqueue.group.enable", "true"));
        queue(
                "mail",
                false,
                "errors.deadletterqueue.topic.name",
                "dlq.mail",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        try (var producer = node.producer("compression.type", "zstd", "batch.size", "1000000", "linger.ms", "1000")) {
            IntStream.range(0, 100).forEach(i -> send(producer, padded(record("mail", "k", i), 40_000)));
        }

        work("mail", 100, value -> AcknowledgeType.REJECT);

        assertThat(read("dlq.mail", 100))
                .extracting(QueueDeliveryTest::value)
                .hasSize(100)
                .doesNotHaveDuplicates();
    }

    @Test
    void aRecordThatTheDeadLetterTopicCannotHoldIsReportedWithoutItsValue() throws Exception {
        create("dlq.small", Map.of("errors.deadletterqueue.group.enable", "true", "max.message.bytes", "2000"));
        queue(
                "large",
                false,
                "errors.deadletterqueue.topic.name",
                "dlq.small",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        try (var producer = node.producer()) {
            send(producer, padded(record("large", "k", 0), 200_000));
        }

        work("large", 1, value -> AcknowledgeType.REJECT);

        assertThat(header(read("dlq.small", 1).get(0), "message")).contains("too large to copy");
    }

    @Test
    void deadLetterAboveTheMemoryOfOneReaderIsCopied() throws Exception {
        create("dlq.medium", Map.of("errors.deadletterqueue.group.enable", "true"));
        queue(
                "medium",
                false,
                "errors.deadletterqueue.topic.name",
                "dlq.medium",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        try (var producer = node.producer()) {
            send(producer, padded(record("medium", "k", 0), 500_000));
        }

        work("medium", 1, value -> AcknowledgeType.REJECT);

        var letter = read("dlq.medium", 1).get(0);
        assertThat(header(letter, "message")).doesNotContain("copy", "copied");
        assertThat(letter.headers().lastHeader("padding").value()).hasSize(500_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readCommittedSkipsAbortedRecordsAndWaitsForOpenOnes(boolean view) throws Exception {
        String name = "committed-" + view;
        String topic = queue(name, view, "share.isolation.level", "read_committed", "share.ordering", "key");
        try (var producer = node.producer("transactional.id", name)) {
            producer.initTransactions();
            for (int i = 0; i < 3; i++) {
                producer.beginTransaction();
                producer.send(record(topic, "k" + i, i)).get();
                if (i == 0) {
                    producer.abortTransaction();
                } else if (i == 1) {
                    producer.commitTransaction();
                }
            }
            assertThat(work(name, 1)).containsExactly(1);
            producer.commitTransaction();
        }

        assertThat(work(name, 1)).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedRecordsLeaveTheQueue(boolean view) throws Exception {
        String name = "deleted-" + view;
        String topic = queue(name, view, "share.ordering", "partition");
        try (var producer = node.producer()) {
            IntStream.range(0, 20).forEach(i -> send(producer, record(topic, "k", i)));
        }
        assertThat(work(name, 1)).containsExactly(0);

        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(18)))
                .all()
                .get();

        assertThat(work(name, 2)).containsExactly(18, 19);
    }

    @Test
    void aReleasedAbortedRecordIsDroppedAfterASwitchToReadCommitted() throws Exception {
        queue("switched", false);
        try (var producer = node.producer("transactional.id", "switched")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("switched", "k", 0)).get();
            work("switched", 1, value -> AcknowledgeType.RELEASE);
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, record("switched", "k", 1));
            producer.commitTransaction();
        }

        configure("switched", "share.isolation.level", "read_committed");

        assertThat(work("switched", 1)).containsExactly(1);
    }

    @Test
    void onlyTheSurvivorsOfCompactionAreDelivered() throws Exception {
        create("compacted", Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"));
        configure("compacted");
        try (var producer = node.producer("linger.ms", "1000")) {
            IntStream.range(0, 6).forEach(i -> send(producer, record("compacted", "k" + i / 2, i)));
        }
        Waits.await("compaction").until(() -> read("compacted", 3).size() == 3);

        assertThat(work("compacted", 3)).containsExactly(1, 3, 5);
    }

    @Test
    void aViewKeepsTheOrderOfEachTopicAcrossSegmentsARestartAndADeletion() throws Exception {
        queue("tenants", true);
        List<String> topics = IntStream.range(0, 100)
                .mapToObj(i -> "tenants.t" + i % 3 + "." + i)
                .toList();
        admin.createTopics(topics.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get();
        try (var producer = node.producer()) {
            IntStream.range(0, 3000)
                    .forEach(i -> send(
                            producer,
                            padded(
                                    record(topics.get(i % 100), "k" + i, i),
                                    SEGMENT_BYTES / (i % 97 == 0 ? 50 : 1000))));
        }
        List<Integer> received = work("tenants", 500);
        admin.deleteTopics(List.of(topics.get(0))).all().get();
        received.removeIf(value -> value % 100 == 0);
        stop();
        start();

        received.addAll(work("tenants", 2970 - received.size()));

        assertThat(received.stream()
                        .collect(Collectors.groupingBy(value -> value % 100))
                        .values())
                .hasSize(99)
                .allSatisfy(values -> assertThat(values).hasSize(30).isSorted().doesNotHaveDuplicates());
    }

    /** Creates a topic or a view with a group of the same name, and returns the topic to write to. */
    private static String queue(String name, boolean view, String... settings) throws Exception {
        String topic = view ? name + ".a.1" : name;
        create(topic, Map.of());
        if (view) {
            admin.createTopics(List.of(new NewTopic(name, Optional.empty(), Optional.empty())
                            .configs(Map.of("view.of", name + "."))))
                    .all()
                    .get();
        }
        configure(name, settings);
        return topic;
    }

    private static void create(String topic, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
        Waits.awaitLeaders(admin, topic);
    }

    private static void configure(String group, String... settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>(List.of(set("share.auto.offset.reset", "earliest")));
        for (int i = 0; i < settings.length; i += 2) {
            changes.add(set(settings[i], settings[i + 1]));
        }
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new org.apache.kafka.clients.admin.ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, String key, int value) {
        return new ProducerRecord<>(
                topic, key.getBytes(UTF_8), Integer.toString(value).getBytes(UTF_8));
    }

    private static ProducerRecord<byte[], byte[]> delayed(String topic, int value, String header, String text) {
        var record = record(topic, "k", value);
        record.headers().add(header, text.getBytes(UTF_8));
        return record;
    }

    private static ProducerRecord<byte[], byte[]> padded(ProducerRecord<byte[], byte[]> record, int bytes) {
        byte[] noise = new byte[bytes];
        new Random(1).nextBytes(noise);
        record.headers().add("padding", noise);
        return record;
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record) {
        var unused = producer.send(record);
    }

    private static int value(ConsumerRecord<byte[], byte[]> record) {
        return Integer.parseInt(new String(record.value(), UTF_8));
    }

    private static String header(ConsumerRecord<byte[], byte[]> letter, String name) {
        return new String(letter.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    private static List<Integer> work(String name, int count) {
        return work(name, count, value -> AcknowledgeType.ACCEPT);
    }

    /** Receives at least {@code count} records, and returns their values once their outcomes are confirmed. */
    private static List<Integer> work(String name, int count, IntFunction<AcknowledgeType> outcome) {
        List<Integer> values = new ArrayList<>();
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                name,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                "20");
        try (var consumer =
                new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(name));
            Waits.await(count + " records of " + name)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(200))) {
                            values.add(value(record));
                            consumer.acknowledge(record, outcome.apply(value(record)));
                        }
                        assertThat(consumer.commitSync().values()).allMatch(Optional::isEmpty);
                        return values.size() >= count;
                    });
        }
        return values;
    }

    private static List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var consumer = node.consumer()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Waits.await(count + " records of " + topic).until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }
}
