package io.braid.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.producer.AtomicAppendResult;
import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.KeyAppendResult;
import io.braid.client.producer.KeyChange;
import io.braid.client.producer.KeyConflictException;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import io.braid.client.producer.Serializer;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code key.partitioner} and conditional appends by key on three nodes. */
@Timeout(180)
class KeyAppendTest {
    private static final Map<String, String> INDEXED = Map.of("key.index", "true");
    private static final Map<String, String> PLACED = Map.of("key.index", "true", "key.partitioner", "murmur2");

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;
    private static Producer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.inThisJvm(
                data,
                3,
                "listeners",
                "PLAINTEXT://127.0.0.1:{kafka},GATE://127.0.0.1:{gateway}",
                "log.cleaner.backoff.ms",
                "200",
                "auto.leader.rebalance.enable",
                "false", // a handover would put the result of a running append in doubt
                "listener.name.gate.gateway",
                "true");
        producer = builder(cluster.bootstrap()).build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        cluster.close();
    }

    private static ProducerBuilder<String, String> builder(String bootstrap) {
        return Producer.builder(bootstrap, Serializer.string(), Serializer.string());
    }

    private static ProducerRecord<String, String> record(String topic, String key) {
        return new ProducerRecord<>(topic, key, "value");
    }

    private static org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]> stock(String topic, String key) {
        return new org.apache.kafka.clients.producer.ProducerRecord<>(topic, key.getBytes(UTF_8), new byte[1]);
    }

    private static KeyConflictException conflict(CompletableFuture<?> append) {
        Throwable failure = catchThrowable(append::join);
        assertThat(failure).hasCauseInstanceOf(KeyConflictException.class);
        return (KeyConflictException) failure.getCause();
    }

    private static void configure(ConfigResource.Type type, String name, String partitioner) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(KeyPartitioner.CONFIG, partitioner), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
        cluster.awaitLatestMetadata();
    }

    @Test
    void transactionCommitsOnlyIfAllItsConditionsHold() throws Exception {
        cluster.createTopic("ledger", 40, PLACED);
        cluster.awaitLatestMetadata();
        String limit = producer.sendIfAbsent(record("ledger", "limit")).get().version();
        try (var one = builder(cluster.bootstrap()).buildTransactional("ledger")) {
            one.begin();
            var opened = IntStream.range(0, 60)
                    .mapToObj(i -> one.sendIfAbsent(record("ledger", "k" + i)))
                    .toList();
            one.requireVersion("ledger", "limit", limit);
            one.commit();
            String first = opened.get(0).get().version();
            producer.sendIfVersionIs(limit, record("ledger", "limit")).get();

            List<Runnable> failing = List.of(
                    () -> one.requireVersion("ledger", "limit", limit),
                    () -> one.sendIfAbsent(record("ledger", "k1")).isDone(),
                    () -> one.send(new ProducerRecord<>("ledger", "k2", "x".repeat(2 << 20)))
                            .isDone());
            for (Runnable step : failing) {
                one.begin();
                one.sendIfVersionIs(first, record("ledger", "k0")).get();
                step.run();
                assertThatThrownBy(one::commit)
                        .isInstanceOf(TransactionAbortableException.class)
                        .hasCauseInstanceOf(
                                failing.indexOf(step) < 2 ? KeyConflictException.class : RecordTooLargeException.class);
                one.abort();
            }

            assertThat(producer.sendIfVersionIs(first, record("ledger", "k0"))
                            .get()
                            .version())
                    .isNotEqualTo(first);
        }
    }

    @Test
    void atomicAppendStoresAllKeysOrNoneAndRecognizesItsId() throws Exception {
        cluster.createTopic("bank", 8, PLACED);
        cluster.createTopic("bank-outbox", 1, Map.of());
        cluster.awaitLatestMetadata();
        String ada = producer.sendIfAbsent(record("bank", "ada")).get().version();
        String limit = producer.sendIfAbsent(record("bank", "limit")).get().version();
        List<KeyChange<String, String>> transfer = List.of(
                KeyChange.of(record("bank", "ada")).ifVersionIs(ada),
                KeyChange.of(List.of(record("bank", "bob"), record("bank", "bob")))
                        .ifExists(false),
                KeyChange.<String, String>checking("bank", "limit").ifVersionIs(limit),
                KeyChange.of(record("bank-outbox", "mail")));

        AtomicAppendResult first = producer.sendAtomically("transfer", transfer).get();

        assertThat(first.duplicate()).isFalse();
        assertThat(first.keys()).map(key -> key.records().size()).containsExactly(1, 2, 0, 1);
        try (var other = builder(cluster.gateway(2)).build()) {
            assertThat(other.sendAtomically("transfer", transfer).get())
                    .isEqualTo(new AtomicAppendResult(true, first.keys()));
        }
        assertThat(conflict(producer.sendAtomically(transfer)).currentVersion())
                .isEqualTo(first.keys().get(0).version());
        assertThatThrownBy(producer.sendAtomically("transfer", List.of(KeyChange.of(record("bank", "eve"))))::get)
                .hasCauseInstanceOf(DuplicateResourceException.class);
        String bob = first.keys().get(1).version().orElseThrow();
        assertThat(producer.sendIfVersionIs(bob, record("bank", "bob")).get().version())
                .isNotEqualTo(bob);
    }

    @Test
    void uncommittedScanSeesNoRejectedAppend() throws Exception {
        cluster.createTopic("scanned", 4, PLACED);
        cluster.awaitLatestMetadata();
        List<KeyChange<String, String>> rejected = List.of(
                KeyChange.of(record("scanned", "a")),
                KeyChange.of(record("scanned", "c")).ifExists(true));
        conflict(producer.sendAtomically(rejected));
        producer.sendAtomically(List.of(KeyChange.of(record("scanned", "a")), KeyChange.of(record("scanned", "d"))))
                .get();

        List<String> read = new ArrayList<>();
        try (var consumer = Consumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .isolation(IsolationLevel.READ_UNCOMMITTED)
                .offsetReset(OffsetReset.earliest())
                .scanThreshold(1)
                .build()) {
            consumer.assign(IntStream.range(0, 4)
                    .mapToObj(partition -> new TopicPartition("scanned", partition))
                    .toList());
            Waits.await("the stored records arrive").pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(one -> read.add(one.key() + one.offset()));
                return read.containsAll(List.of("a2", "d0"));
            });
        }
        assertThat(read).containsExactlyInAnyOrder("a2", "d0");
    }

    @Test
    void atomicAppendExplainsBadInput() throws Exception {
        cluster.createTopic("plain", 2, Map.of());
        cluster.awaitLatestMetadata();
        KeyChange<String, String> good = KeyChange.of(record("plain", "a"));
        Map<String, List<KeyChange<String, String>>> invalid = Map.of(
                "has 0 keys", List.of(),
                "repeats key 'a' of topic plain", List.of(good, good),
                "neither records nor a condition", List.of(KeyChange.checking("plain", "a")),
                "set key.index=true", List.of(good.ifExists(true)),
                "topic missing does not exist", List.of(good, KeyChange.of(record("missing", "a"))),
                "same topic and key", List.of(KeyChange.of(List.of(record("plain", "a"), record("plain", "b")))));

        invalid.forEach((message, changes) ->
                assertThatThrownBy(producer.sendAtomically(changes)::get).hasMessageContaining(message));
    }

    @Test
    void crossingTransactionsDoNotDeadlock() throws Exception {
        cluster.createTopic("crossed", 4, PLACED);
        cluster.awaitLatestMetadata();
        try (var one = builder(cluster.bootstrap()).buildTransactional("one");
                var other = builder(cluster.bootstrap()).buildTransactional("other")) {
            one.begin();
            other.begin();
            one.sendIfAbsent(record("crossed", "a")).get();
            other.sendIfAbsent(record("crossed", "c")).get();

            assertThat(conflict(one.sendIfAbsent(record("crossed", "c")))).hasMessageContaining("open transaction");
            one.abort();

            String version = other.sendIfAbsent(record("crossed", "a")).get().version();
            other.commit();
            assertThat(conflict(producer.sendIfAbsent(record("crossed", "a"))).currentVersion())
                    .contains(version);
        }
    }

    @Test
    void braidsProducersPlaceKeysAndOthersLearnTheSetting() throws Exception {
        cluster.createTopic("placed", 64, Map.of("key.partitioner", "crc32"));
        int home = new KeyPlacement(KeyPartitioner.CRC32, 64, 0).home("order-17".getBytes(UTF_8));

        for (var builder : List.of(
                builder(cluster.bootstrap()),
                builder(cluster.bootstrap()).retries(50),
                builder(cluster.gateway(1)),
                builder(cluster.gateway(2)).retries(50))) {
            try (Producer<String, String> one = builder.build()) {
                assertThat(one.send(record("placed", "order-17")).get().partition())
                        .isEqualTo(home);
            }
        }
        var posted = new TestHttpClient(cluster.node(1).adminAddress())
                .post("/v1/topics/placed/records", "{\"key\":\"order-17\",\"value\":\"v\"}");
        assertThat(posted.json().at("/records/0/partition").asInt(-1))
                .as(posted.text())
                .isEqualTo(home);
        try (KafkaProducer<byte[], byte[]> kafka = cluster.node(1).producer()) {
            assertThatThrownBy(() -> kafka.send(stock("placed", "order-17")).get())
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("the key 'order-17' belongs in partition " + home)
                    .hasMessageContaining("partitioner=consistent_random");
        }
    }

    @Test
    void partitionerIsASettingOfSingleTopics() {
        assertThatThrownBy(() -> configure(ConfigResource.Type.TOPIC, "devices.*", "crc32"))
                .hasMessageContaining("set it for each topic");
        assertThatThrownBy(() -> configure(ConfigResource.Type.BROKER, "", "crc32"))
                .hasMessageContaining("set it for each topic");
    }

    @Test
    void versionFollowsEveryWriteToItsKeyAndNoOther() throws Exception {
        cluster.createTopic("orders", 3, PLACED);
        try (Producer<String, String> gated = builder(cluster.gateway(1))
                        .compression(CompressionCodec.LZ4)
                        .build();
                KafkaProducer<byte[], byte[]> kafka = cluster.node(1).producer()) {
            for (int i = 0; i < 6; i++) {
                ProducerRecord<String, String> one = record("orders", "order-" + i);
                KeyAppendResult created = gated.sendIfAbsent(List.of(one, one)).get();
                assertThat(created.records()).hasSize(2);
                assertThat(conflict(gated.sendIfAbsent(one)).currentVersion()).contains(created.version());

                int home = created.records().get(0).partition();
                producer.send(new ProducerRecord<>("orders", home, null, "no key"))
                        .get();
                String next =
                        gated.sendIfVersionIs(created.version(), one).get().version();
                var written = kafka.send(stock("orders", one.key())).get();
                assertThat(conflict(gated.sendIfVersionIs(next, one)).currentVersion())
                        .contains(KeyVersion.parse(next)
                                .withRecord(written.offset(), written.timestamp())
                                .toString());
            }
        }
    }

    @Test
    void concurrentAppendsToDifferentKeysAllSucceedAndAFlushAwaitsThem() throws Exception {
        cluster.createTopic("many", 1, INDEXED);

        List<CompletableFuture<KeyAppendResult>> appends = IntStream.range(0, 600)
                .mapToObj(i -> producer.sendIfAbsent(record("many", "key-" + i)))
                .toList();
        producer.flush();

        assertThat(appends).allSatisfy(append -> assertThat(append).isCompleted());
        assertThat(appends.stream().map(append -> append.join().version())).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTime", "LogAppendTime"})
    void versionOfAnotherRecordAtTheSameOffsetConflicts(String type) throws Exception {
        Map<String, String> configs = new HashMap<>(INDEXED);
        configs.put("message.timestamp.type", type);
        cluster.createTopic(type, 1, configs);
        String version = producer.sendIfAbsent(record(type, "k")).get().version();
        KeyVersion stored = KeyVersion.parse(version);
        String lost =
                stored.withRecord(stored.offset(), stored.timestampMs() - 1).toString();

        assertThat(conflict(producer.sendIfVersionIs(lost, record(type, "k"))).currentVersion())
                .contains(version);
        producer.sendIfVersionIs(version, record(type, "k")).get();
    }

    @Test
    void requestHasALimitedNumberOfConditions() throws Exception {
        cluster.createTopic("limited", 1, INDEXED);
        KeyVersion absent = KeyVersion.absent(cluster.describe("limited").topicId(), 1);
        var topic = new ProduceRequestData.TopicProduceData().setName("limited");
        for (int i = 0; i < 17; i++) {
            var batch = new ProduceRequestData.PartitionProduceData()
                    .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[i], null)));
            KeyCondition.add(batch, absent);
            topic.partitionData().add(batch);
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        producer.sendIfAbsent(record("limited", "the leader is ready")).get();

        try (RawConnection leader = new RawConnection(cluster.node(cluster.leader("limited")))) {
            ProduceResponseData response = leader.call(ApiKeys.PRODUCE, 12, request);
            List<PartitionProduceResponse> results =
                    response.responses().iterator().next().partitionResponses();
            assertThat(results.subList(0, 16)).allMatch(result -> result.errorCode() == 0);
            assertThat(results.get(16).errorMessage()).contains("at most 16");
        }
    }

    @Test
    void openTransactionBlocksOnlyItsOwnKey() throws Exception {
        cluster.createTopic("open", 1, INDEXED);
        String version = producer.sendIfAbsent(record("open", "k")).get().version();
        try (KafkaProducer<byte[], byte[]> kafka = cluster.node(1).producer("transactional.id", "open");
                Producer<String, String> impatient =
                        builder(cluster.bootstrap()).retries(0).build()) {
            kafka.initTransactions();
            kafka.beginTransaction();
            kafka.send(stock("open", "k")).get();

            String other = producer.sendIfAbsent(record("open", "other")).get().version();
            producer.sendIfVersionIs(other, record("open", "other")).get();
            assertThatThrownBy(() -> impatient
                            .sendIfVersionIs(version, record("open", "k"))
                            .get())
                    .hasMessageContaining("open transaction");
            var afterAbort = producer.sendIfVersionIs(version, record("open", "k"));
            kafka.abortTransaction();
            String next = afterAbort.get().version();

            kafka.beginTransaction();
            kafka.send(stock("open", "k")).get();
            var afterCommit = producer.sendIfVersionIs(next, record("open", "k"));
            kafka.commitTransaction();
            conflict(afterCommit);
        }
    }

    @Test
    void keyWhoseRecordsWereDeletedIsAbsent() throws Exception {
        cluster.createTopic("expired", 1, INDEXED);
        String version = producer.sendIfAbsent(record("expired", "k")).get().version();

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition("expired", 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();

        assertThat(conflict(producer.sendIfVersionIs(version, record("expired", "k")))
                        .currentVersion())
                .contains(KeyVersion.parse(version)
                        .withRecord(KeyVersion.NO_RECORD, -1)
                        .toString());
        producer.sendIfAbsent(record("expired", "k")).get();
    }

    @Test
    void compactionKeepsVersionsUntilItRemovesATombstone() throws Exception {
        cluster.createTopic(
                "table",
                1,
                Map.of(
                        "key.index",
                        "true",
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "300",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "delete.retention.ms",
                        "100"));
        producer.send(record("table", "kept")).get();
        String kept = conflict(producer.sendIfAbsent(record("table", "kept")))
                .currentVersion()
                .orElseThrow();
        kept = producer.sendIfVersionIs(kept, record("table", "kept")).get().version();
        producer.sendIfAbsent(new ProducerRecord<>("table", "deleted", null)).get();

        Waits.awaitLong("compaction removes the tombstone").until(() -> {
            producer.send(record("table", "other")).get();
            return producer.sendIfAbsent(record("table", "deleted"))
                    .handle((written, failure) -> failure == null)
                    .get();
        });

        producer.sendIfVersionIs(kept, record("table", "kept")).get();
    }

    @Test
    void addedPartitionsVoidVersionsButHideNoKey() throws Exception {
        cluster.createTopic("grown", 1, PLACED);
        int home = new KeyPlacement(KeyPartitioner.MURMUR2, 5, 1).home("a".getBytes(UTF_8));
        assertThat(home).isNotZero();
        String before = producer.sendIfAbsent(record("grown", "a")).get().version();
        producer.sendIfAbsent(record("grown", "c")).get();
        var growth = Map.of("grown", NewPartitions.increaseTo(5));
        assertThatThrownBy(() -> cluster.admin().createPartitions(growth).all().get())
                .hasMessageContaining("remove key.partitioner");

        configure(ConfigResource.Type.TOPIC, "grown", "none");
        cluster.admin().createPartitions(growth).all().get();
        cluster.awaitLatestMetadata();
        assertThatThrownBy(() ->
                        producer.sendIfVersionIs(before, record("grown", "a")).get())
                .hasMessageContaining("set key.partitioner");
        assertThatThrownBy(() -> producer.sendIfAbsent(record("grown", "b")).get())
                .hasMessageContaining("set key.partitioner");
        configure(ConfigResource.Type.TOPIC, "grown", "murmur2");

        assertThat(conflict(producer.sendIfVersionIs(before, record("grown", "a")))
                        .currentVersion())
                .isEmpty();
        String current = conflict(producer.sendIfAbsent(record("grown", "a")))
                .currentVersion()
                .orElseThrow();
        assertThat(producer.sendIfVersionIs(current, record("grown", "a")).get().records())
                .extracting(RecordMetadata::partition)
                .containsExactly(home);
        String deleted = conflict(producer.sendIfAbsent(record("grown", "c")))
                .currentVersion()
                .orElseThrow();
        assertThat(KeyVersion.parse(deleted).isOnlyOutsideHome()).isTrue();
        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition("grown", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        assertThat(conflict(producer.sendIfVersionIs(deleted, record("grown", "c")))
                        .currentVersion())
                .isPresent();
        producer.sendIfAbsent(record("grown", "b")).get();
        configure(ConfigResource.Type.TOPIC, "grown", "crc32");
        conflict(producer.sendIfAbsent(record("grown", "b")));
        producer.sendIfAbsent(record("grown", "c")).get();
    }

    @Test
    void runningAppendAwaitsItsResponseWhenTheKeysHomeChanges() throws Exception {
        cluster.createTopic("rehomed", 6, PLACED);
        List<TopicPartitionInfo> partitions = cluster.awaitInSync("rehomed", 3);
        BiFunction<KeyPartitioner, String, Node> leader = (partitioner, key) -> partitions
                .get(new KeyPlacement(partitioner, 6, 1).home(key.getBytes(UTF_8)))
                .leader();
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(one ->
                        !leader.apply(KeyPartitioner.MURMUR2, one).equals(leader.apply(KeyPartitioner.CRC32, one)))
                .findFirst()
                .orElseThrow();
        String before = producer.sendIfAbsent(record("rehomed", key)).get().version();

        // The callback blocks the event loop, which then sends the append before it reads the new metadata.
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        producer.send(record("rehomed", "other"), (metadata, failure) -> {
            blocked.complete(null);
            released.join();
        });
        CompletableFuture<KeyAppendResult> append;
        try {
            blocked.get();
            configure(ConfigResource.Type.TOPIC, "rehomed", "crc32");
            append = producer.sendIfVersionIs(before, record("rehomed", key));
        } finally {
            released.complete(null);
        }

        assertThat(conflict(append).currentVersion()).isEmpty();
    }

    @Test
    void appendFailsWithTheReasonUnlessTheTopicIsIndexed() throws Exception {
        cluster.createTopic("unindexed", 1, Map.of());

        assertThatThrownBy(() -> producer.sendIfAbsent(record("unindexed", "k")).get())
                .hasMessageContaining("key.index=true");
        assertThatThrownBy(() -> producer.sendIfAbsent(List.of(record("unindexed", "k"), record("unindexed", "j")))
                        .get())
                .hasMessageContaining("record 1 differs");
        assertThatThrownBy(() -> producer.sendIfVersionIs("7", record("unindexed", "k")))
                .hasMessageContaining("'7' is not a key version");
    }

    @Test
    void contendedCountersLoseNoIncrementAcrossAFailoverAndAMove() throws Exception {
        cluster.createTopic("counters", 1, INDEXED);
        cluster.awaitInSync("counters", 3);
        List<String> keys = List.of("a", "b");
        Counters counters = new Counters();
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (String key : keys) {
            String first = producer.sendIfAbsent(new ProducerRecord<>("counters", key, "-"))
                    .get()
                    .version();
            IntStream.range(0, 3).forEach(i -> writers.add(counters.run(() -> counters.increment(key, first))));
        }
        writers.add(counters.run(counters::writeOtherKeys));
        try {
            counters.awaitProgress();
            int leader = cluster.leader("counters");
            cluster.stop(leader);
            counters.awaitProgress();
            cluster.start(leader);
            new TestMoves(cluster.node(leader % 3 + 1)).move("counters", 0);
            counters.awaitProgress();
        } finally {
            counters.stopped.set(true);
        }
        writers.forEach(CompletableFuture::join);

        List<ConsumerRecord<String, String>> all = readAll("counters");
        for (String key : keys) {
            String previous = "-";
            for (ConsumerRecord<String, String> record : all) {
                if (key.equals(record.key())) {
                    assertThat(record.value())
                            .as("the version that %s replaced", record)
                            .isEqualTo(previous);
                    previous = Long.toString(record.offset());
                }
            }
        }
        assertThat(all.stream()
                        .filter(record ->
                                keys.contains(record.key()) && !record.value().equals("-")))
                .extracting(ConsumerRecord::offset)
                .containsExactlyInAnyOrderElementsOf(counters.acknowledged);
        cluster.awaitInSync("counters", 3);
    }

    private static List<ConsumerRecord<String, String>> readAll(String topic) {
        long count = producer.send(record(topic, "last")).join().offset() + 1;
        try (Consumer<String, String> consumer = Consumer.builder(
                        cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .build()) {
            List<TopicPartition> only = List.of(new TopicPartition(topic, 0));
            consumer.assign(only);
            consumer.seekToBeginning(only);
            return ConsumerFixture.read(consumer, (int) count);
        }
    }

    /** Paced writers whose records each name the offset of the record that they follow. */
    private static final class Counters {
        final AtomicBoolean stopped = new AtomicBoolean();
        final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();

        CompletableFuture<Void> run(Runnable writer) {
            return CompletableFuture.runAsync(writer, task -> new Thread(task).start());
        }

        void awaitProgress() {
            int wanted = acknowledged.size() + 40;
            Waits.awaitLong("more increments").until(() -> acknowledged.size() >= wanted);
        }

        void increment(String key, String first) {
            for (String version = first; !stopped.get(); pace()) {
                String replaced = Long.toString(KeyVersion.parse(version).offset());
                try {
                    KeyAppendResult written = producer.sendIfVersionIs(
                                    version, new ProducerRecord<>("counters", key, replaced))
                            .join();
                    acknowledged.add(written.records().get(0).offset());
                    version = written.version();
                } catch (CompletionException e) {
                    assertThat(e).hasCauseInstanceOf(KeyConflictException.class);
                    version = ((KeyConflictException) e.getCause())
                            .currentVersion()
                            .orElseThrow();
                }
            }
        }

        void writeOtherKeys() {
            try (KafkaProducer<byte[], byte[]> kafka =
                    cluster.node(1).producer("bootstrap.servers", cluster.bootstrap(), "linger.ms", "0")) {
                for (int i = 0; !stopped.get(); i++) {
                    var unused = kafka.send(stock("counters", "other-" + i));
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }

        private static void pace() {
            LockSupport.parkNanos(10_000_000);
        }
    }
}
