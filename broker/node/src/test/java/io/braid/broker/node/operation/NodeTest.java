package io.braid.broker.node.operation;

import static io.braid.broker.node.Ports.freePort;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.node.TestNode;
import io.braid.broker.start.NodeStartException;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a complete node with kafka-clients over real sockets. */
@Timeout(180)
class NodeTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "group"})
    void recordsAreReadInOrderBeforeAndAfterARestart(String flush) throws Exception {
        try (TestNode node = TestNode.start(data, "flush", flush)) {
            create(node, "t", 4);
            assertThat(send(node, "t", 4, 0, 1000))
                    .isEqualTo(IntStream.range(0, 1000)
                            .mapToObj(i -> (long) (i / 4))
                            .toList());
            assertThat(read(node, "t", 4, 1000)).isEqualTo(expected(4, 1000));
        }
        try (TestNode node = TestNode.start(data, "flush", flush)) {
            assertThat(read(node, "t", 4, 1000)).isEqualTo(expected(4, 1000));
            send(node, "t", 4, 1000, 1000);
            assertThat(read(node, "t", 4, 2000)).isEqualTo(expected(4, 2000));
        }
    }

    @Test
    void idempotentProducerThatOutlivesTheNodeContinuesItsSequence() throws Exception {
        int port = freePort();
        String listener = "PLAINTEXT://127.0.0.1:" + port;
        TestNode first = TestNode.start(data, "listeners", listener);
        create(first, "t", 1);
        try (KafkaProducer<byte[], byte[]> producer = first.producer("acks", "all", "enable.idempotence", "true")) {
            for (int i = 0; i < 50; i++) {
                producer.send(record("t", 0, i)).get();
            }
            first.close();
            try (TestNode second = TestNode.start(data, "listeners", listener)) {
                for (int i = 50; i < 100; i++) {
                    assertThat(producer.send(record("t", 0, i)).get().offset()).isEqualTo(i);
                }
                assertThat(read(second, "t", 1, 100)).isEqualTo(expected(1, 100));
            }
        }
    }

    @Test
    void recreatedTopicHasNoDataOfTheDeletedOne() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            create(node, "t", 1);
            send(node, "t", 1, 0, 10);
            admin.deleteTopics(List.of("t")).all().get();
            create(node, "t", 1);
            assertThat(latest(admin)).isZero();
            send(node, "t", 1, 0, 3);
            assertThat(read(node, "t", 1, 3)).isEqualTo(expected(1, 3));
        }
        try (TestNode node = TestNode.start(data)) {
            assertThat(read(node, "t", 1, 3)).isEqualTo(expected(1, 3));
        }
    }

    @Test
    void deletedRecordsStayDeletedAcrossARestart() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            create(node, "t", 1);
            send(node, "t", 1, 0, 100);
            admin.deleteRecords(Map.of(P0, RecordsToDelete.beforeOffset(40)))
                    .all()
                    .get();
            assertThat(earliest(admin)).isEqualTo(40);
        }
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            assertThat(earliest(admin)).isEqualTo(40);
            assertThat(latest(admin)).isEqualTo(100);
        }
    }

    @Test
    void waitingFetchIsWokenByAWrite() throws Exception {
        try (TestNode node = TestNode.start(data);
                KafkaConsumer<byte[], byte[]> consumer = node.consumer("fetch.max.wait.ms", "25000");
                KafkaProducer<byte[], byte[]> producer = node.producer("linger.ms", "0")) {
            create(node, "t", 1);
            consumer.assign(List.of(P0));
            assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
            for (int i = 0; i < 20; i++) {
                producer.send(record("t", 0, i)).get();
                // The record must arrive before the fetch times out.
                List<ConsumerRecord<byte[], byte[]>> got = new ArrayList<>();
                consumer.poll(Duration.ofSeconds(15)).forEach(got::add);
                assertThat(got).hasSize(1);
                assertThat(got.get(0).offset()).isEqualTo(i);
            }
            send(node, "t", 1, 20, 1); // completes the fetch in flight, which would delay closing the consumer
        }
    }

    @Test
    void readinessHealthAndMetricsAreServed() throws Exception {
        try (TestNode node = TestNode.start(data)) {
            create(node, "t", 1);
            send(node, "t", 1, 0, 10);
            assertThat(get(node, "/readyz").statusCode()).isEqualTo(200);
            assertThat(get(node, "/healthz").statusCode()).isEqualTo(200);
            assertThat(get(node, "/metrics").body()).contains("braid_").contains("jvm_memory_used_bytes");
            assertThat(get(node, "/nothing").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void topicWithAMillionPartitionsCreatesNoFiles() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            create(node, "warm", 1);
            // The first version of the file lists no shard.
            Path held = data.resolve("held-shards");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(held) && Files.readString(held).contains("shards=0"));
            Set<Path> files = files();
            create(node, "million", 1_000_000);
            assertThat(files()).isEqualTo(files);
            TopicPartition last = new TopicPartition("million", 999_999);
            assertThat(admin.listOffsets(Map.of(last, OffsetSpec.latest()))
                            .partitionResult(last)
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    void secondNodeOnTheSameDirectoryOrPortFailsWithOneLine() throws Exception {
        try (TestNode node = TestNode.start(data)) {
            assertThatThrownBy(() -> TestNode.start(data))
                    .isInstanceOf(NodeStartException.class)
                    .message()
                    .doesNotContain("\n")
                    .contains(data.toString(), "--data DIR --set listeners=PLAINTEXT://127.0.0.1:0");
            Path other = data.resolveSibling(data.getFileName() + "-other");
            assertThatThrownBy(() -> TestNode.start(other, "listeners", "PLAINTEXT://127.0.0.1:" + node.port()))
                    .isInstanceOf(NodeStartException.class)
                    .message()
                    .doesNotContain("\n")
                    .contains(
                            "listeners=PLAINTEXT://127.0.0.1:" + node.port() + " (in use by another process)",
                            "--set listeners=PLAINTEXT://127.0.0.1:0");
        }
    }

    @Test
    void clientPortIsReservedImmediatelyAndOpensOnlyWhenTheNodeIsReady() throws Exception {
        // Not freePort(): a port in TIME_WAIT cannot be reserved exclusively. These ports are not ephemeral.
        int clients = IntStream.range(31_000, 32_000)
                .filter(ComposeFile::isFree)
                .findFirst()
                .orElseThrow();
        int brokers = freePort();
        Thread start = new Thread(() -> assertThatThrownBy(() -> TestNode.start(
                        data,
                        "process.roles",
                        "broker",
                        "node.id",
                        "2",
                        "controller.quorum.voters",
                        "1@127.0.0.1:" + freePort(),
                        "listeners",
                        "PLAINTEXT://127.0.0.1:" + clients,
                        "inter.broker.listener",
                        "127.0.0.1:" + brokers))
                .isInstanceOf(NodeStartException.class));
        start.start();
        awaitLong("the inter-broker port is open")
                .failFast("the start has ended", () -> !start.isAlive())
                .until(() -> isOpen(brokers));
        // The node waits for a controller that does not exist.
        assertThat(isOpen(clients)).isFalse();
        assertThatThrownBy(() -> new ServerSocket(clients, 1, InetAddress.getLoopbackAddress()))
                .isInstanceOf(BindException.class);
        start.interrupt();
        start.join();
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void runningNodeRepairsItsIdentity() throws Exception {
        try (TestNode node = TestNode.start(data)) {
            create(node, "t", 1);
            for (String name : List.of("meta.properties", "directory.properties.copy")) {
                String intact = Files.readString(data.resolve(name));
                DurableFiles.truncate(data.resolve(name), 0);
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> Files.readString(data.resolve(name)).equals(intact));
            }
        }
    }

    @Test
    void outdatedDiskOfAnOnlyReplicaIsRefusedAndAnUnverifiedOneIsReported() throws Exception {
        Path meta = data.resolve("meta.properties");
        try (TestNode node = TestNode.start(data)) {
            create(node, "t", 1);
            send(node, "t", 1, 0, 1);
        }
        byte[] outdated = Files.readAllBytes(meta);
        try (TestNode node = TestNode.start(data)) {
            assertThat(get(node, "/metrics").body()).contains("braid_shard_missing_log_elections_total 0");
            create(node, "later", 1);
        }

        Files.write(meta, outdated);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> TestNode.start(data))
                    .hasMessageContaining("is older than this broker's previous start");
        }
        Files.delete(meta);
        TestNode.start(data).close();
        Files.delete(data.resolve("clean"));
        try (TestNode node = TestNode.start(data)) {
            assertThat(get(node, "/v1/overview").body()).contains("BraidElectedWithoutLog");
        }
    }

    @Test
    void interruptedStartLeavesACleanShutdownMarker() throws Exception {
        try (ServerSocket second = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket third = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            // The node waits for these controllers, which never respond.
            String voters = String.format(
                    Locale.ROOT,
                    "1@127.0.0.1:%d:%d,2@127.0.0.1:%d:%d,3@127.0.0.1:%d:%d",
                    freePort(),
                    freePort(),
                    second.getLocalPort(),
                    freePort(),
                    third.getLocalPort(),
                    freePort());
            CompletableFuture<Throwable> rejected = new CompletableFuture<>();
            Thread starting = new Thread(() ->
                    rejected.complete(catchThrowable(() -> TestNode.start(data, "controller.quorum.voters", voters))));
            starting.start();
            awaitLong("the node waits for the other controllers")
                    .pollInterval(Duration.ofMillis(1))
                    .failFast(() -> assertThat(rejected).isNotDone())
                    .until(() -> Arrays.stream(starting.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().endsWith("QuorumBootstrap")));
            starting.interrupt();
            assertThat(rejected.get(60, TimeUnit.SECONDS)).hasMessageContaining("interrupted");
        }
        assertThat(data.resolve("clean")).exists();
        TestNode.start(data).close();
    }

    @Test
    void brokerThatFailsWhileCreatingItsComponentsStopsItsShardThreads() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        String missing = data.resolve("missing.properties").toString();

        assertThat(catchThrowable(() -> TestNode.start(data, "mirror.login.files", missing)))
                .hasMessageContaining("mirror.login.files");

        awaitLong("the shard threads end")
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().startsWith("braid-shard-"))
                        .allMatch(before::contains));
        TestNode.start(data).close();
    }

    @Test
    void onlyTheOwnerCanReadTheMetadataLog() throws Exception {
        Path metadata = Files.createDirectory(data.resolve("metadata"));
        Files.setPosixFilePermissions(metadata, PosixFilePermissions.fromString("rwxr-xr-x"));

        TestNode.start(data).close();

        assertThat(Files.getPosixFilePermissions(metadata)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        try (Stream<Path> files = Files.walk(metadata)) {
            assertThat(files.filter(file -> file.getFileName().toString().startsWith("log_")))
                    .isNotEmpty()
                    .allSatisfy(log -> assertThat(Files.getPosixFilePermissions(log))
                            .isEqualTo(PosixFilePermissions.fromString("rw-------")));
        }
    }

    @Test
    void dataOfAnotherNodeIsRejected() throws Exception {
        TestNode.start(data).close();

        assertThatThrownBy(() -> BraidNode.start(NodeConfig.parse(TestNode.config(data, "node.id", "7"))))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("node.id=1");
    }

    // ---- helpers

    /**
     * Lists the node's files, except those that appear and disappear after a start: the files of the metadata log and
     * the warm-up append.
     */
    private Set<Path> files() throws Exception {
        List<Path> others = List.of(data.resolve("metadata"), data.resolve("rehearsal"));
        Set<Path> files = new HashSet<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(data, entry -> !others.contains(entry))) {
            for (Path entry : entries) {
                try (Stream<Path> below = Files.walk(entry)) {
                    below.forEach(files::add);
                }
            }
        }
        return files;
    }

    private static HttpResponse<String> get(TestNode node, String path) throws Exception {
        InetSocketAddress at = node.node().adminAddress();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + at.getPort() + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private static void create(TestNode node, String topic, int partitions) throws Exception {
        try (Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty())))
                    .all()
                    .get();
        }
    }

    private static long earliest(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(P0, OffsetSpec.earliest()))
                .partitionResult(P0)
                .get()
                .offset();
    }

    private static long latest(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(P0, OffsetSpec.latest()))
                .partitionResult(P0)
                .get()
                .offset();
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, int partition, int i) {
        return new ProducerRecord<>(topic, partition, null, ("value " + i).getBytes(StandardCharsets.UTF_8));
    }

    private static List<Long> send(TestNode node, String topic, int partitions, int from, int count) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = node.producer("acks", "all", "linger.ms", "5")) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = from; i < from + count; i++) {
                sent.add(producer.send(record(topic, i % partitions, i)));
            }
            List<Long> offsets = new ArrayList<>();
            for (Future<RecordMetadata> f : sent) {
                offsets.add(f.get().offset());
            }
            return offsets;
        }
    }

    private static List<List<String>> expected(int partitions, int count) {
        List<List<String>> all = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            List<String> values = new ArrayList<>();
            for (int i = p; i < count; i += partitions) {
                values.add(values.size() + " value " + i);
            }
            all.add(values);
        }
        return all;
    }

    /** Reads {@code count} records and returns their offsets and values by partition. */
    private static List<List<String>> read(TestNode node, String topic, int partitions, int count) {
        List<List<String>> all = new ArrayList<>();
        List<TopicPartition> assigned = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            all.add(new ArrayList<>());
            assigned.add(new TopicPartition(topic, p));
        }
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(assigned);
            consumer.seekToBeginning(assigned);
            int got = 0;
            while (got < count) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    all.get(r.partition()).add(r.offset() + " " + new String(r.value(), StandardCharsets.UTF_8));
                    got++;
                }
            }
        }
        return all;
    }
}
