package io.braid.broker.node.archive;

import static io.braid.broker.node.TieredTopics.FIRST_MS;
import static io.braid.broker.node.TieredTopics.TIERED;
import static io.braid.broker.node.TieredTopics.awaitLocalStart;
import static io.braid.broker.node.TieredTopics.numberOf;
import static io.braid.broker.node.TieredTopics.numbers;
import static io.braid.broker.node.TieredTopics.offset;
import static io.braid.broker.node.TieredTopics.read;
import static io.braid.broker.node.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StorageRequest;
import io.braid.broker.operator.StorageResponse;
import io.braid.log.store.MeteredStore;
import io.braid.protocol.ViewQuery;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads archived records with real clients. The cache is smaller than any topic, so every reader must download. */
@Timeout(120)
class ArchivedReadsTest {
    private static final int RECORDS = 600;
    private static final int BYTES = 5000;

    @TempDir
    static Path directory;

    private static Path store;
    private static TestNode node;
    private static Admin admin;

    @BeforeAll
    static void writeTopics() throws Exception {
        store = directory.resolve("store");
        start();
        create("recent", Map.of());
        create("a.plain", TIERED);
        create("b.transactions", TIERED);
        create("filler", TIERED);
        for (String prefix : List.of("a", "b")) {
            admin.createTopics(List.of(new NewTopic("view-" + prefix, Optional.empty(), Optional.empty())
                            .configs(Map.of("view.of", prefix + "."))))
                    .all()
                    .get();
        }
        try (var plain = node.producer();
                var transactional = node.producer("transactional.id", "writer")) {
            transactional.initTransactions();
            for (int from = 0; from < RECORDS; from += 200) {
                write(plain, "a.plain", from, from + 200, BYTES);
                transactional.beginTransaction();
                write(transactional, "b.transactions", from, from + 200, BYTES);
                if (from == 0) {
                    transactional.abortTransaction();
                } else {
                    transactional.commitTransaction();
                }
            }
        }
        archive("filler", RECORDS, BYTES);
    }

    private static void start(String... more) throws Exception {
        String[] settings = Stream.concat(
                        Stream.of(
                                "remote.storage.cache.bytes=1048576",
                                "remote.storage.testing.delay.ms=2",
                                "message.max.bytes=4000000",
                                "group.share.heartbeat.interval.ms=100",
                                "group.share.min.heartbeat.interval.ms=100"),
                        Stream.of(more))
                .toArray(String[]::new);
        node = TestNode.start(directory.resolve("data"), TieredTopics.settings(store, settings));
        admin = node.admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void unknownStorageActionIsRejected() {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolClient client = ProtocolClient.connect("127.0.0.1", node.port(), OperatorApis.CATALOG, loops)
                .join()) {
            var request = new StorageRequest(StorageAction.UNKNOWN);
            var response = (StorageResponse) client.send(request.apiKey(), (short) 0, request, Duration.ofMinutes(1))
                    .join();

            assertThat(response.error()).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(response.message()).contains("upgrade all brokers");
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    private static void restart(String... settings) throws Exception {
        stop();
        start(settings);
        assertThat(offset(admin, "a.plain", OffsetSpec.latest())).isEqualTo(RECORDS);
    }

    private static void create(String topic, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
        Waits.awaitLeaders(admin, topic);
    }

    private static void configure(ConfigResource.Type type, String name, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(type, name),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** Writes records and waits until most are remote. The last ones may share a block with a local topic. */
    private static void archive(String topic, int records, int bytes) throws Exception {
        try (var producer = node.producer("max.request.size", "4000000")) {
            write(producer, topic, 0, records, bytes);
        }
        Waits.await(topic + " is uploaded").until(() -> offset(admin, topic, OffsetSpec.latestTiered()) == records - 1);
        awaitLocalStart(admin, topic, records * 3L / 4);
    }

    private static MeteredStore.Totals downloads() {
        return NodeInternals.downloads(node.node());
    }

    /** Waits for a period without downloads that covers several retention checks and upload intervals. */
    private static MeteredStore.Totals awaitIdle() {
        AtomicLong last = new AtomicLong();
        Waits.await("the node makes no GETs")
                .during(Duration.ofMillis(500))
                .until(() -> last.getAndSet(downloads().requests()) == last.get());
        return downloads();
    }

    private static List<PartitionData> fetch(int minBytes, int waitMs, long offset, String... topics)
            throws IOException {
        FetchRequestData request = new FetchRequestData().setMinBytes(minBytes).setMaxWaitMs(waitMs);
        for (String topic : topics) {
            request.topics()
                    .add(new FetchRequestData.FetchTopic()
                            .setTopic(topic)
                            .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                    .setFetchOffset(topic.equals("recent") ? 0 : offset)
                                    .setPartitionMaxBytes(1 << 20))));
        }
        try (RawConnection connection = new RawConnection(node)) {
            FetchResponseData response = connection.call(ApiKeys.FETCH, 12, request);
            return response.responses().stream()
                    .map(topic -> topic.partitions().get(0))
                    .toList();
        }
    }

    @Test
    void consumersReadPartitionsAndViews() {
        for (String topic : List.of("a.plain", "view-a", "b.transactions", "view-b")) {
            long before = downloads().requests();
            assertThat(read(node, topic, "isolation.level", "read_committed"))
                    .as(topic)
                    .isEqualTo(numbers(topic.contains("b") ? 200 : 0, RECORDS));
            assertThat(downloads().requests()).isGreaterThan(before);
        }
    }

    @Test
    void timestampSearchesAndCountsReadTheStore() throws Exception {
        assertThat(offset(admin, "a.plain", OffsetSpec.forTimestamp(FIRST_MS + 100)))
                .isEqualTo(100);
        assertThat(offset(admin, "a.plain", OffsetSpec.maxTimestamp())).isEqualTo(RECORDS - 1);
        assertThat(countInView(offset(admin, "view-a", OffsetSpec.forTimestamp(FIRST_MS + 250))))
                .isEqualTo(RECORDS - 250);
        assertThat(countInView(offset(admin, "view-a", OffsetSpec.maxTimestamp())))
                .isEqualTo(1);
    }

    private static long countInView(long fromOffset) throws IOException {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1);
        ViewQuery.count(fromOffset).addTo(partition);
        var topic =
                new ListOffsetsRequestData.ListOffsetsTopic().setName("view-a").setPartitions(List.of(partition));
        try (RawConnection connection = new RawConnection(node)) {
            ListOffsetsResponseData response = connection.call(
                    ApiKeys.LIST_OFFSETS,
                    9,
                    new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)));
            return ViewQuery.recordsIn(response.topics().get(0).partitions().get(0))
                    .orElseThrow();
        }
    }

    @Test
    void httpReadsWaitForTheDownload() throws Exception {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        for (String topic : List.of("a.plain", "view-b")) {
            var reply = http.get("/v1/topics/" + topic + "/records?from=earliest&limit=300");
            assertThat(reply.json().at("/records").size()).as(reply::text).isEqualTo(300);
        }
    }

    /** A view's default ordering allows only one record of a source partition in flight. */
    @Test
    void anUnorderedQueueOverAViewDeliversManyRecordsPerPoll() throws Exception {
        configure(ConfigResource.Type.GROUP, "unordered", "share.auto.offset.reset", "earliest");
        configure(ConfigResource.Type.GROUP, "unordered", "share.ordering", "none");
        Map<String, Object> config =
                Map.of("bootstrap.servers", node.bootstrap(), "group.id", "unordered", "fetch.max.wait.ms", 20);
        List<Integer> found = new ArrayList<>();
        List<Integer> sizes = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            worker.subscribe(List.of("view-a"));
            Waits.await("all records arrive").pollInterval(Duration.ofMillis(1)).until(() -> {
                var records = worker.poll(Duration.ofMillis(200));
                records.forEach(record -> found.add(numberOf(record)));
                sizes.add(records.count());
                return found.size() >= RECORDS;
            });
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(numbers(0, RECORDS));
        assertThat(sizes).filteredOn(size -> size > 0).hasSizeLessThan(RECORDS / 10);
    }

    @Test
    void queuesDeliverEveryRecordDespiteAnOutage() throws Exception {
        for (String topic : List.of("a.plain", "view-a")) {
            configure(ConfigResource.Type.GROUP, topic, "share.auto.offset.reset", "earliest");
            Map<String, Object> config = Map.of(
                    "bootstrap.servers",
                    node.bootstrap(),
                    "group.id",
                    topic,
                    "fetch.max.wait.ms",
                    20,
                    "max.poll.records",
                    50,
                    "retry.backoff.max.ms",
                    100);
            List<Integer> found = new ArrayList<>();
            try (var worker =
                    new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                worker.subscribe(List.of(topic));
                Runnable poll = () -> worker.poll(Duration.ofMillis(20)).forEach(record -> found.add(numberOf(record)));
                Waits.await("the first records arrive").until(() -> {
                    poll.run();
                    return !found.isEmpty();
                });
                long errors = downloads().errors();
                duringOutage(() -> Waits.await("a download fails").until(() -> {
                    poll.run();
                    return downloads().errors() > errors + 1;
                }));
                Waits.await("all records arrive")
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> {
                            poll.run();
                            return found.size() >= RECORDS;
                        });
            }
            assertThat(found).containsExactlyInAnyOrderElementsOf(numbers(0, RECORDS));
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    private static void duringOutage(Step step) throws Exception {
        Path away = Files.move(store, directory.resolve("away"));
        try {
            step.run();
        } finally {
            Files.move(away, store);
        }
    }

    @Test
    void outageFailsOnlyArchivedReads() throws Exception {
        create("pending", TIERED);
        assertThat(offset(admin, "pending", OffsetSpec.latestTiered())).isEqualTo(-1);
        archive("pending", RECORDS, BYTES);
        read(node, "pending");
        duringOutage(() -> {
            try (var producer = node.producer()) {
                write(producer, "pending", RECORDS, RECORDS + 5, 10);
            }
            assertThat(fetch(0, 0, 100, "a.plain").get(0).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
            assertThat(fetch(0, 0, RECORDS, "pending").get(0).records().sizeInBytes())
                    .isPositive();
            assertThat(offset(admin, "pending", OffsetSpec.earliest())).isZero();
            assertThat(offset(admin, "pending", OffsetSpec.earliestLocal())).isBetween(1L, (long) RECORDS);
            assertThat(offset(admin, "pending", OffsetSpec.latestTiered())).isEqualTo(RECORDS - 1);
            assertThat(offset(admin, "pending", OffsetSpec.earliestPendingUpload()))
                    .isEqualTo(RECORDS);
        });
        assertThat(read(node, "a.plain")).isEqualTo(numbers(0, RECORDS));
    }

    @Test
    void stalledStoreDoesNotDelayRecentRecords() throws Exception {
        restart("remote.storage.testing.delay.ms=60000", "num.io.threads=1");
        try (var producer = node.producer()) {
            write(producer, "recent", 0, 1, 10);
            assertThat(fetch(1, 60_000, 100, "a.plain", "view-a", "recent"))
                    .extracting(one -> one.records().sizeInBytes() > 0)
                    .containsExactly(false, false, true);
            assertThat(offset(admin, "view-a", OffsetSpec.latest())).isGreaterThan(RECORDS);
        } finally {
            restart();
        }
    }

    @Test
    void damageIsAnErrorUntilTheObjectIsRepaired() throws Exception {
        read(node, "filler");
        awaitIdle();
        List<File> objects = TieredTopics.files(store.toFile())
                .filter(file -> file.getName().endsWith(".segment"))
                .toList();
        flipBytes(objects);
        try {
            for (String topic : List.of("a.plain", "view-a")) {
                PartitionData data = fetch(0, 0, 100, topic).get(0);
                assertThat(data.errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
                assertThat(data.records().sizeInBytes()).isZero();
            }
        } finally {
            flipBytes(objects);
        }
        assertThat(read(node, "a.plain")).isEqualTo(numbers(0, RECORDS));
    }

    private static void flipBytes(List<File> files) throws IOException {
        for (File file : files) {
            try {
                byte[] bytes = Files.readAllBytes(file.toPath());
                for (int i = 0; i < bytes.length; i += 1000) {
                    bytes[i] ^= 1;
                }
                Files.write(file.toPath(), bytes, StandardOpenOption.WRITE);
            } catch (NoSuchFileException e) {
                // The node has deleted an obsolete object.
            }
        }
    }

    @Test
    void coldReadsAfterARestartCostFewRequests() throws Exception {
        int partitions = 2000;
        admin.createTopics(List.of(new NewTopic("wide", partitions, (short) 1).configs(TIERED)))
                .all()
                .get();
        try (var producer = node.producer()) {
            for (int i = 0; i < partitions; i++) {
                var unused = producer.send(new ProducerRecord<>("wide", i, null, TieredTopics.value(i, 1500)));
            }
        }
        create("after-wide", TIERED);
        archive("after-wide", RECORDS, BYTES);
        assertThat(read(node, "wide").stream().sorted()).isEqualTo(numbers(0, partitions));
        awaitIdle();
        restart("remote.storage.cache.bytes=100000000");
        try {
            MeteredStore.Totals before = awaitIdle();
            assertThat(fetch(1, 60_000, 100, "filler").get(0).records().sizeInBytes())
                    .isPositive();
            assertThat(downloads().requests() - before.requests()).isBetween(1L, 3L);
            before = downloads();
            assertThat(read(node, "wide")).hasSize(partitions);
            assertThat(downloads().requests() - before.requests()).isBetween(1L, 60L);
            before = downloads();
            assertThat(read(node, "view-a")).hasSize(RECORDS);
            assertThat(downloads().bytes() - before.bytes()).isLessThan(RECORDS * BYTES * 3L / 2);
        } finally {
            restart();
        }
    }

    @Test
    void batchLargerThanTheCacheIsRead() throws Exception {
        create("large", TIERED);
        archive("large", 2, 3_000_000);
        assertThat(read(node, "large")).containsExactly(0, 1);
        restart(); // the cache has grown
    }

    @Test
    void retryOfAnArchivedBatchIsRecognized() throws Exception {
        create("retried", TIERED);
        for (int sequence = 0; sequence < 4; sequence++) {
            assertThat(produce(sequence).baseOffset()).isEqualTo(sequence);
        }
        awaitLocalStart(admin, "retried", 3);
        duringOutage(() -> assertThat(produce(1).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code()));
        Waits.await("the retry succeeds").until(() -> produce(1).baseOffset() == 1);
        assertThat(produce(4).baseOffset()).isEqualTo(4);
    }

    private static ProduceResponseData.PartitionProduceResponse produce(int sequence) throws IOException {
        var records = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                987_654L,
                (short) 0,
                sequence,
                new SimpleRecord(FIRST_MS, TieredTopics.value(sequence, 400_000)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("retried")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        try (RawConnection connection = new RawConnection(node)) {
            ProduceResponseData response = connection.call(ApiKeys.PRODUCE, 9, request);
            return response.responses().iterator().next().partitionResponses().get(0);
        }
    }

    @Test
    void compactionKeepsTheLatestValues() throws Exception {
        create("table", TIERED);
        archive("table", RECORDS, BYTES);
        configure(ConfigResource.Type.TOPIC, "table", "cleanup.policy", "compact");
        assertThat(Waits.await("the topic is compacted").until(() -> read(node, "table"), found -> found.size() <= 256))
                .isEqualTo(numbers(RECORDS - 256, RECORDS));
    }

    @Test
    void retentionAndDeletionFreeTheStore() throws Exception {
        for (String topic : List.of("expired", "deleted")) {
            create(topic, TIERED);
            archive(topic, 60, 100_000);
        }
        long before = TieredTopics.bytes(store);
        configure(ConfigResource.Type.TOPIC, "expired", "retention.ms", "1000");
        admin.deleteTopics(List.of("deleted")).all().get();
        Waits.await("the store shrinks").until(() -> TieredTopics.bytes(store) < before - 8_000_000);
        Waits.await("all records expire").until(() -> offset(admin, "expired", OffsetSpec.earliest()) == 60);
        assertThat(read(node, "a.plain")).isEqualTo(numbers(0, RECORDS));
    }

    @Test
    void mirrorCopiesArchivedRecords() throws Exception {
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (TestNode target = TestNode.start(directory.resolve("target"), "auto.create.topics.enable", "false");
                var operator = ProtocolClient.connect("127.0.0.1", target.port(), OperatorApis.CATALOG, group)
                        .get()) {
            var link = AlterMirrorRequest.create("link", node.bootstrap(), Map.of(), List.of("a."), 0);
            operator.send(link.apiKey(), (short) 0, link, Duration.ofMinutes(1)).get();
            try (Admin copy = target.admin()) {
                Waits.await("the topic is copied")
                        .ignoreExceptions()
                        .until(() -> offset(copy, "a.plain", OffsetSpec.latest()) == RECORDS);
            }
            assertThat(read(target, "a.plain")).isEqualTo(numbers(0, RECORDS));
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
