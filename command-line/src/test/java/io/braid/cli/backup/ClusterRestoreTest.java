package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.read;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.archive.point.Parallel;
import io.braid.broker.node.ScatteredKey;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.mqtt.Device;
import io.braid.broker.node.mqtt.Packets;
import io.braid.cli.CommandLineRun;
import io.braid.image.EmptyPools;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a busy cluster, and restores it with other sizes. */
@Timeout(300)
class ClusterRestoreTest {
    private static final int PARTITIONS = 3;
    private static final TopicPartition FIRST = new TopicPartition("t", 0);

    @TempDir
    Path dir;

    private Path store;

    @BeforeEach
    void createStore() throws IOException {
        store = Files.createDirectory(dir.resolve("store"));
    }

    @Test
    void offlineShardOfADeletedTopicBlocksNeitherBackupsNorQueues() throws Exception {
        String point;
        try (var source = TestCluster.inThisJvm(dir.resolve("source"), 3, BackupSupport.settings(store))) {
            TestNode node = source.node(1);
            braid(node, "topics create scratch --partitions 3 --replication-factor 1");
            source.createTopic("jobs", 1, Map.of());
            braid(node, "queues configure workers --config share.auto.offset.reset=earliest");
            try (var producer = node.producer()) {
                producer.send(record("jobs", 0, "job")).get();
            }
            reject(node, 1, count -> count > 0);
            source.take(3).close();
            WAIT.until(() -> new TestMoves(node).image().broker(3).orElseThrow().fenced());
            assertThat(EmptyPools.offlineShards(new TestMoves(node).image())).isEmpty();
            braid(node, "topics delete scratch");

            braid(node, "queues redrive workers");
            point = BackupSupport.create(node);
        }
        try (var restored = restore(point, 1);
                var producer = restored.node(1).producer()) {
            assertThat(read(restored.node(1), "jobs", 0).values()).containsExactly("job");
            braid(restored.node(1), "topics create scratch --partitions 3 --replication-factor 1");
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(producer.send(record("scratch", partition, "new"))
                                .get()
                                .offset())
                        .isZero();
            }
        }
    }

    @Test
    void schemasAndKeyPlacementsSurviveAndStillApply() throws Exception {
        ScatteredKey key;
        String point;
        String subjects;
        try (var source = TestNode.start(dir.resolve("source"), BackupSupport.settings(store))) {
            register(source, "t-value", "int");
            register(source, "hidden", "long");
            assertThat(register(source, "erased", "float")).contains("id=3");
            braid(source, "schemas delete hidden");
            braid(source, "schemas delete erased --permanent");
            braid(source, "schemas compatibility t-value --set full");
            braid(source, "topics create t --partitions 1 --config value.schema.validation=payload");
            assertThat(produce(source, "latest").err()).isEmpty();
            subjects = braid(source, "schemas list --deleted --json");
            key = ScatteredKey.create(source, "keyed");
            point = BackupSupport.create(source);
        }
        try (var restored = restore(point, 1)) {
            TestNode node = restored.node(1);

            assertThat(braid(node, "schemas list --deleted --json")).isEqualTo(subjects);
            assertThat(braid(node, "schemas compatibility t-value")).contains("=FULL");
            assertThat(produce(node, "none").err()).contains("schema");
            assertThat(produce(node, "latest").err()).isEmpty();
            assertThat(braid(node, "consume t --from-beginning --exit-at-end --decode"))
                    .isEqualTo("7\n7\n");
            assertThat(register(node, "new", "string")).doesNotContainPattern(" id=[123]\\b");
            key.assertHistoryAndAppend(node);
        }
    }

    @Test
    @Tag("release")
    void mqttSessionsRetainedMessagesAndWillsSurvive() throws Exception {
        String[] mqtt = {"mqtt.listener", "127.0.0.1:0"};
        String point;
        ConnectBuilder withWill = Packets.withWill(Packets.clean("online"), "fleet/will", "end");
        try (var source = TestNode.start(dir.resolve("source"), BackupSupport.settings(store, mqtt));
                var online = new Device(source.mqttPort()).connect(withWill);
                var offline = new Device(source.mqttPort()).connect(Packets.persistent("offline"))) {
            offline.subscribe("fleet/#").disconnect();
            online.publish(Packets.message("fleet/state", "retained").retained(true));
            point = BackupSupport.create(source);
        }
        try (var restored = restore(point, 1, mqtt);
                var resumed = new Device(restored.node(1).mqttPort()).connect(Packets.persistent("offline"));
                var late = new Device(restored.node(1).mqttPort()).connect(Packets.clean("late"))) {
            assertThat(resumed.receiveUntilEnd()).containsExactly("retained");
            late.subscribe("fleet/state").publish("fleet/state", "end");
            assertThat(late.receiveUntilEnd()).containsExactly("retained");
        }
    }

    private String register(TestNode node, String subject, String type) throws IOException {
        return braid(
                node,
                "schemas register " + subject + " " + Files.writeString(dir.resolve("schema.avsc"), '"' + type + '"'));
    }

    private static CommandLineRun produce(TestNode node, String schema) {
        return CommandLineRun.withInput(
                "7\n", "produce", "t", "--value-schema", schema, "--bootstrap", node.bootstrap());
    }

    @Test
    void holdThroughAnyBrokerDelaysErasure() throws Exception {
        try (var cluster = TestCluster.inThisJvm(dir.resolve("source"), 2, BackupSupport.settings(store))) {
            TestNode node = cluster.node(2);
            cluster.createTopic("t", PARTITIONS, Map.of());
            BackupSupport.create(node);
            String[] status = {"storage", "status", "--bootstrap", node.bootstrap()};

            braid(node, "backup hold audit");
            assertThat(CommandLineRun.of(status).out()).contains("erasure=blocked", "held without an end");
            braid(node, "backup hold audit audit --for 90d");
            assertThat(CommandLineRun.of(status).out())
                    .contains("holds of restore points end")
                    .doesNotContain("without an end");
        }
    }

    @Test
    void transactionsAndTheirOffsetsAreAtomic() throws Exception {
        backUpTransactions(source -> {});
    }

    @Test
    @Tag("release")
    void pointsAreConsistentWhilePartitionsMove() throws Exception {
        backUpTransactions(source -> {
            TestMoves moves = new TestMoves(source);
            moves.move("t", 0);
            moves.start("t", 1);
        });
    }

    private void backUpTransactions(Consumer<TestNode> beforePoint) throws Exception {
        Map<String, Integer> committedBefore = new LinkedHashMap<>();
        NavigableMap<Long, String> original;
        try (var source = TestCluster.inThisJvm(dir.resolve("source"), 2, BackupSupport.settings(store))) {
            source.createTopic("t", PARTITIONS, Map.of("min.insync.replicas", "2"));
            AtomicInteger committed = new AtomicInteger();
            AtomicBoolean stop = new AtomicBoolean();
            var load = CompletableFuture.runAsync(
                    () -> transact(source.node(1), committed, stop), Parallel.threads(NodeRuntime.SYSTEM));
            try {
                for (int i = 0; i < Integer.getInteger("braid.backup.points", 2); i++) {
                    int count = committed.get() + 10;
                    WAIT.until(() -> committed.get() >= count);
                    beforePoint.accept(source.node(1));
                    committedBefore.put(BackupSupport.create(source.node(1 + i % 2)), count);
                }
            } finally {
                stop.set(true);
            }
            load.get();
            original = read(source.node(1), "t", 0);
            assertThat(braid(source.node(1), "backup list")).doesNotContain("lost-after", "damaged");
        }

        int nodes = 3;
        for (var point : committedBefore.entrySet()) {
            try (var restored = restore(point.getKey(), nodes)) {
                NavigableMap<Long, String> first = read(restored.node(1), "t", 0);
                assertThat(first)
                        .hasSizeGreaterThanOrEqualTo(point.getValue())
                        .isEqualTo(original.headMap(first.lastKey(), true));
                for (int partition = 1; partition < PARTITIONS; partition++) {
                    assertThat(read(restored.node(1), "t", partition).values())
                            .containsExactlyElementsOf(first.values());
                }
                try (var consumer = restored.node(1).consumer("group.id", "g")) {
                    assertThat(consumer.committed(Set.of(FIRST)).get(FIRST).offset())
                            .isEqualTo(first.size());
                }
                restored.awaitInSync("t", Math.min(nodes, 2));
            }
            nodes = 1;
        }
    }

    @Test
    @Tag("release")
    void pointsSucceedWhileManyShardsUploadContinuously() throws Exception {
        int shards = 24;
        String[] settings = BackupSupport.settings(
                store, "shards.per.pool", "" + shards, "remote.storage.upload.interval.ms", "100");
        try (var source = TestCluster.inThisJvm(dir.resolve("source"), 2, settings);
                var producer = source.node(1).producer()) {
            source.createTopic("t", shards, Map.of());
            AtomicBoolean stop = new AtomicBoolean();
            var load = CompletableFuture.runAsync(
                    () -> {
                        while (!stop.get()) {
                            for (int partition = 0; partition < shards; partition++) {
                                var unused = producer.send(record("t", partition, "busy"));
                            }
                            producer.flush();
                        }
                    },
                    Parallel.threads(NodeRuntime.SYSTEM));
            try {
                for (int i = 0; i < 5; i++) {
                    int catalogs = BackupSupport.objects(store, ".catalog").size() + 2 * shards;
                    WAIT.until(() -> BackupSupport.objects(store, ".catalog").size() >= catalogs);
                    assertThat(braid(source.node(1), "backup verify " + BackupSupport.create(source.node(2))))
                            .contains("status=intact");
                }
            } finally {
                stop.set(true);
            }
            load.get();
        }
    }

    /** Writes each number to every partition, and commits it as an offset. */
    @SuppressWarnings("removal")
    private static void transact(TestNode node, AtomicInteger committed, AtomicBoolean stop) {
        try (var producer = node.producer("transactional.id", "load", "linger.ms", "0")) {
            producer.initTransactions();
            for (int number = 1; !stop.get(); number++) {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var unused = producer.send(record("t", partition, number));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(FIRST, new OffsetAndMetadata(number)), new ConsumerGroupMetadata("g"));
                producer.commitTransaction();
                committed.set(number);
            }
        }
    }

    @Test
    @Tag("release")
    void everyRejectedJobBecomesOneDeadLetter() throws Exception {
        List<String> jobs = IntStream.range(0, 600).mapToObj(Integer::toString).toList();
        List<String> points = new ArrayList<>();
        try (var source = TestCluster.inThisJvm(dir.resolve("source"), 2, BackupSupport.settings(store));
                var producer = source.node(1).producer("batch.size", "0")) {
            source.createTopic("jobs", PARTITIONS, Map.of());
            source.createTopic("dlq.jobs", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
            braid(
                    source.node(1),
                    "queues configure workers --config share.auto.offset.reset=earliest --config errors.deadletterqueue.topic.name=dlq.jobs --config errors.deadletterqueue.copy.record.enable=true");
            for (String job : jobs) {
                var unused = producer.send(record("jobs", Integer.parseInt(job) % PARTITIONS, job));
            }
            producer.flush();
            AtomicInteger rejected = new AtomicInteger();
            AtomicBoolean hasPoints = new AtomicBoolean();
            var load = CompletableFuture.runAsync(
                    () -> reject(
                            source.node(1), 1, count -> rejected.addAndGet(count) >= jobs.size() || hasPoints.get()),
                    Parallel.threads(NodeRuntime.SYSTEM));
            for (int count : List.of(20, 100, 200)) {
                WAIT.until(() -> rejected.get() >= count);
                points.add(BackupSupport.create(source.node(2)));
            }
            hasPoints.set(true);
            load.get();
        }
        for (String point : points) {
            try (var restored = restore(point, 1)) {
                TestNode node = restored.node(1);
                reject(
                        node,
                        jobs.size(),
                        count ->
                                count == 0 && read(node, "dlq.jobs", 0).values().containsAll(jobs));
                assertThat(read(node, "dlq.jobs", 0).values()).containsExactlyInAnyOrderElementsOf(jobs);
            }
        }
    }

    private static void reject(TestNode node, int perPoll, IntPredicate done) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                20,
                "max.poll.records",
                perPoll);
        try (var worker = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            worker.subscribe(List.of("jobs"));
            WAIT.pollInterval(Duration.ofMillis(1)).until(() -> {
                var records = worker.poll(Duration.ofMillis(200));
                records.forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
                return done.test(records.count());
            });
        }
    }

    private TestCluster<TestNode> restore(String point, int nodes, String... settings) throws Exception {
        String brokers =
                IntStream.rangeClosed(1, nodes).mapToObj(Integer::toString).collect(Collectors.joining(","));
        for (int id = 1; id <= nodes; id++) {
            braid(BackupSupport.restore(store, store, dir.resolve(point).resolve("node-" + id)) + " --set node.id=" + id
                    + " --point " + point + " --cluster-id at-" + point + " --brokers " + brokers);
        }
        return TestCluster.inThisJvm(dir.resolve(point), nodes, BackupSupport.settings(store, settings));
    }
}
