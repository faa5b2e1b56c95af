package io.braid.broker.node.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.config.TopicScope;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the results that each kind of reader gets from a topic with erased records. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // the reads show whether the records were written
class ErasedKeysTest {
    private static final long NOW = 0;
    private static final long LATER = Long.MAX_VALUE / 2;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final AtomicLong IDS = new AtomicLong();

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;
    private static TestMoves metadata;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "group.share.heartbeat.interval.ms",
                "100",
                "group.share.min.heartbeat.interval.ms",
                "100",
                "shards.per.pool",
                "2",
                "log.rewrite.interval.ms",
                "50",
                "transaction.state.log.num.partitions",
                "1");
        admin = node.admin();
        metadata = new TestMoves(node);
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void readersContinueAcrossAMoveAndAnOpenTransaction() throws Exception {
        String topic = "shop.orders";
        create(topic, Map.of("key.index", "true"));
        admin.createTopics(List.of(new NewTopic("shop", Optional.empty(), Optional.empty())
                        .configs(Map.of("view.of", "shop.", "view.reordering.enable", "true"))))
                .all()
                .get();
        try (var plain = node.producer("linger.ms", "10000");
                var transactional = node.producer("transactional.id", "writer", "linger.ms", "10000")) {
            transactional.initTransactions();
            batch(plain, topic, "ann=SECRET", "bob=1", "ann=SECRET");
            batch(plain, topic, "ann=SECRET");
            transactional.beginTransaction();
            batch(transactional, topic, "ann=SECRET");
            batch(transactional, topic, "ann=SECRET", "bob=aborted");
            transactional.abortTransaction();
            transactional.beginTransaction();
            // A batch without remaining records would delay the move until the commit.
            batch(transactional, topic, "ann=SECRET", "bob=2", "ann=SECRET");
            assertThat(history(topic, "ann")).containsExactly(0L, 2L, 3L);

            erase(topic, "ann", ErasureTarget.Kind.KEYS, topic, LATER);
            batch(plain, topic, "ann=new");
            assertThat(history(topic, "ann")).containsExactly(11L);
            List<String> viewed = consume("shop", "read_uncommitted");
            assertThat(viewed).hasSize(4).noneMatch(record -> record.endsWith("SECRET"));
            assertThat(consume(topic, "read_uncommitted")).containsExactly("1:1", "6:aborted", "9:2", "11:new");

            metadata.move(topic, 0);
            assertThat(consume(topic, "read_uncommitted")).containsExactly("1:1", "6:aborted", "9:2", "11:new");
            erase(topic, "nobody", ErasureTarget.Kind.KEYS, topic, NOW);
            awaitAbsent("SECRET");
            assertThat(consume("shop", "read_uncommitted")).isEqualTo(viewed);
            transactional.commitTransaction();
            batch(plain, topic, "bob=3");
        }

        Waits.await("the marker is committed").until(() -> history(topic, "bob").size() == 3);
        assertThat(history(topic, "ann")).containsExactly(11L);
        for (String name : List.of(topic, "shop")) {
            assertThat(consume(name, "read_committed"))
                    .map(record -> record.split(":", -1)[1])
                    .containsExactlyInAnyOrder("1", "2", "new", "3");
            assertThat(dequeue(name, 4)).containsExactlyInAnyOrder("1", "2", "new", "3");
        }
    }

    /** The filtered batches are much smaller than the stored ones, but the response must still list the later abort. */
    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void noReaderReceivesErasedRecordsBeforeTheirRewrite(String codec) throws Exception {
        String topic = codec + ".orders";
        create(topic, Map.of());
        admin.createTopics(List.of(new NewTopic(codec, Optional.empty(), Optional.empty())
                        .configs(Map.of("view.of", codec + "."))))
                .all()
                .get();
        String hidden = "ann=" + "HIDDEN".repeat(1000);
        try (var plain = node.producer("linger.ms", "10000", "compression.type", codec);
                var transactional = node.producer("transactional.id", codec)) {
            batch(plain, topic, hidden, "bob=1", hidden);
            batch(plain, topic, hidden);
            transactional.initTransactions();
            transactional.beginTransaction();
            batch(transactional, topic, "bob=aborted");
            transactional.abortTransaction();
            batch(plain, topic, "bob=2");
            batch(plain, topic, hidden);
        }
        Waits.await("the abort is complete")
                .until(() -> consume(topic, "read_committed").size() == 6);

        erase(topic, "ann", ErasureTarget.Kind.KEYS, topic, LATER);

        TestHttpClient http = new TestHttpClient(node.adminAddress());
        assertThat(http.get("/v1/topics/" + topic + "/records/0/0").status()).isEqualTo(404);
        for (String name : List.of(topic, codec)) {
            assertThat(consume(name, "read_committed"))
                    .map(record -> record.split(":", -1)[1])
                    .containsExactly("1", "2");
            assertThat(dequeue(name, 2)).containsExactly("1", "2");
            for (String filter : List.of("", "&key=ann", "&key=an*")) {
                TestHttpClient.Reply page = http.get("/v1/topics/" + name + "/records?from=earliest" + filter);
                assertThat(page.json().path("records")).hasSize(filter.isEmpty() ? 2 : 0);
                assertThat(page.json().path("end").asBoolean()).isTrue();
            }
        }
    }

    @Test
    void consumerReachesTheEndOfAPartitionWhoseLastRecordsAreErased() throws Exception {
        create("tail", Map.of());
        try (var producer = node.producer()) {
            batch(producer, "tail", "bob=1");
            batch(producer, "tail", "LAST-KEY=2");
        }

        erase("tail", "LAST-KEY", ErasureTarget.Kind.KEYS, "tail", NOW);

        awaitAbsent("LAST-KEY");
        assertThat(consume("tail", "read_committed")).containsExactly("0:1");
        assertThat(TieredTopics.offset(admin, "tail", OffsetSpec.maxTimestamp()))
                .isZero();
    }

    /** An unclean election leaves this state: the log ends below the erasure's end offset. */
    @Test
    void laterRecordSurvivesIfTheLogHasLostErasedOffsets() throws Exception {
        create("lossy", Map.of("key.index", "true"));
        try (var producer = node.producer()) {
            batch(producer, "lossy", "bob=1", "ann=BEFORE-LOSS");
            erase("lossy", "ann", ErasureTarget.Kind.KEYS, "lossy", LATER, 7);
            batch(producer, "lossy", "ann=new");
        }
        assertThat(history("lossy", "ann")).containsExactly(7L);
        assertThat(dequeue("lossy", 2)).containsExactly("1", "new");

        metadata.move("lossy", 0);

        assertThat(consume("lossy", "read_committed")).containsExactly("0:1", "7:new");
    }

    @Test
    void deadLettersAreErasedByTheirSourceAndKey() throws Exception {
        create("letters", Map.of("key.index", "true"));
        try (var producer = node.producer()) {
            for (String letter : List.of("jobs ann BY-KEY", "other ann 1", "jobs bob 2", "customer bob BY-TOPIC")) {
                String[] parts = letter.split(" ", -1);
                var record =
                        new ProducerRecord<>("letters", 0, TieredTopics.FIRST_MS, bytes(parts[1]), bytes(parts[2]));
                record.headers().add(Erasure.LETTER_HEADERS + "topic", bytes(parts[0]));
                producer.send(record);
            }
        }

        erase("jobs", "ann", ErasureTarget.Kind.DEAD_LETTERS, "letters", LATER);
        assertThat(history("letters", "ann")).containsExactly(1L);
        erase("customer", null, ErasureTarget.Kind.DEAD_LETTERS, "letters", LATER);
        assertThat(consume("letters", "read_committed")).containsExactly("1:1", "2:2");
        erase("letters", "nobody", ErasureTarget.Kind.KEYS, "letters", NOW);

        awaitAbsent("BY-KEY");
        awaitAbsent("BY-TOPIC");
        assertThat(consume("letters", "read_committed")).containsExactly("1:1", "2:2");
    }

    @Test
    void retryOfANamedProducerRevivesNothingAfterAMove() throws Exception {
        create("named", Map.of("key.index", "true"));
        String ann = "{\"key\":\"ann\",\"value\":\"NAMED-SECRET\"}";
        String bob = "{\"key\":\"bob\",\"value\":\"1\"}";
        List<String> batches = List.of(bob + "," + ann, ann + "," + bob, ann, ann + "," + ann);
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        Runnable sendAll = () -> batches.forEach(batch -> Waits.await("the batch is accepted")
                .until(
                        () -> http.post(
                                        "/v1/topics/named/records",
                                        "{\"records\":[" + batch + "]}",
                                        "Producer-Id",
                                        "p" + batches.indexOf(batch),
                                        "Producer-Epoch",
                                        "0",
                                        "Producer-Seq",
                                        "0")
                                .status(),
                        status -> status == 200));
        sendAll.run();

        erase("named", "ann", ErasureTarget.Kind.KEYS, "named", NOW);
        awaitAbsent("NAMED-SECRET");
        metadata.move("named", 0);
        sendAll.run();

        assertThat(consume("named", "read_committed")).containsExactly("0:1", "3:1");
        assertThat(TieredTopics.offset(admin, "named", OffsetSpec.latest())).isEqualTo(7);
        assertThat(history("named", "ann")).isEmpty();
        assertThat(history("named", "bob")).containsExactly(0L, 3L);
    }

    private static void create(String topic, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static void batch(KafkaProducer<byte[], byte[]> producer, String topic, String... records) {
        for (String record : records) {
            String[] parts = record.split("=", -1);
            producer.send(new ProducerRecord<>(topic, bytes(parts[0]), bytes(parts[1])));
        }
        producer.flush();
    }

    /** @param key null to erase the topic {@code scope} */
    private static void erase(String scope, String key, ErasureTarget.Kind kind, String topic, long deadlineMs)
            throws Exception {
        erase(scope, key, kind, topic, deadlineMs, TieredTopics.offset(admin, topic, OffsetSpec.latest()));
    }

    private static void erase(
            String scope, String key, ErasureTarget.Kind kind, String topic, long deadlineMs, long endOffset)
            throws Exception {
        long id = IDS.incrementAndGet();
        var end = new ErasureTarget.End(0, endOffset);
        Erasure erasure = new Erasure(
                new Erasure.Request(
                        id, TopicScope.topic(scope), key == null ? 0 : 1, "", System.currentTimeMillis(), deadlineMs),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                0,
                key == null ? ErasedKeys.NONE : ErasedKeys.of(Uuid.ONE_UUID, List.of(bytes(key))),
                List.of(new ErasureTarget(
                        kind, topic, metadata.image().topic(topic).orElseThrow().id(), List.of(end))),
                List.of());
        metadata.submit(new Command.AlterErasure(erasure, Optional.empty()));
        Waits.await("the broker has the erasure")
                .until(() -> metadata.image().erasures().get(id).isPresent());
    }

    private static void awaitAbsent(String marker) {
        Waits.await("no file has " + marker)
                .pollInterval(Duration.ofMillis(200))
                .ignoreException(NoSuchFileException.class)
                .until(() -> {
                    for (File file : TieredTopics.files(data.toFile()).toList()) {
                        if (file.getPath().contains("shards")
                                && Files.readString(file.toPath(), StandardCharsets.ISO_8859_1)
                                        .contains(marker)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    private static List<Long> history(String topic, String key) {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        List<Long> offsets = new ArrayList<>();
        Waits.await("the index is ready")
                .until(() -> http.get("/v1/topics/" + topic + "/keys/" + key), response -> response.status() == 200)
                .json()
                .path("records")
                .forEach(record -> offsets.add(record.path("offset").asLong()));
        return offsets;
    }

    /** Returns {@code OFFSET:VALUE} for each record. */
    private static List<String> consume(String topic, String isolation) {
        List<String> found = new ArrayList<>();
        try (var consumer = node.consumer("isolation.level", isolation, "fetch.max.wait.ms", "10")) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(POLL).forEach(record -> found.add(record.offset() + ":" + value(record)));
            }
        }
        return found;
    }

    private static List<String> dequeue(String topic, int count) throws Exception {
        List<AlterConfigOp> settings = Stream.of(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        new ConfigEntry("share.isolation.level", "read_committed"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), settings))
                .all()
                .get();
        List<String> found = new ArrayList<>();
        Map<String, Object> config =
                Map.of("bootstrap.servers", node.bootstrap(), "group.id", topic, "fetch.max.wait.ms", 10);
        try (var worker = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            worker.subscribe(List.of(topic));
            while (found.size() < count) {
                worker.poll(POLL).forEach(record -> found.add(value(record)));
            }
        }
        return found;
    }

    private static String value(ConsumerRecord<byte[], byte[]> record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
