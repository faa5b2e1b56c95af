package io.braid.cli.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.inspect.InspectedObject;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogVisitor;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Observes nodes with an object store through the command line, HTTP and metrics. */
@Timeout(180)
class StorageCommandsTest {
    private static final ConditionFactory WAIT =
            Awaitility.await().atMost(Duration.ofMinutes(1)).pollInSameThread().dontCatchUncaughtExceptions();
    private static final String SECRET = "personal data";

    @TempDir
    Path dir;

    private String[] settings() throws IOException {
        return Stream.of(
                        "remote.storage.url=file://" + Files.createDirectories(dir.resolve("store")),
                        "remote.storage.compression=none",
                        "remote.storage.upload.interval.ms=1000",
                        "remote.storage.delete.grace.ms=100",
                        "remote.storage.erase.deadline.ms=1500",
                        "backup.interval.ms=-1",
                        "backup.retention.ms=100",
                        "log.retention.check.interval.ms=200",
                        "log.cleaner.backoff.ms=100",
                        "log.segment.bytes=1048576",
                        "admin.listener=127.0.0.1:0",
                        "shards.per.pool=1")
                .flatMap(one -> Stream.of(one.split("=", 2)))
                .toArray(String[]::new);
    }

    private static CommandLineRun run(TestNode node, String words) {
        return CommandLineRun.of((words + " --bootstrap " + node.bootstrap()).split(" "));
    }

    private static String get(TestNode node, String path) throws IOException {
        try (var in = URI.create("http://" + node.adminAddress() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }

    private static void write(TestNode node, String topic, String value) throws Exception {
        try (var producer = node.producer()) {
            producer.send(new ProducerRecord<>(topic, new byte[1], value.getBytes(ISO_8859_1)))
                    .get();
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(dir)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void completeErasureLeavesNoCopyAndAStoppedBrokerBlocksIt() throws Exception {
        try (var cluster = TestCluster.inThisJvm(dir.resolve("nodes"), 3, settings())) {
            TestNode node = cluster.node(1);
            cluster.createTopic("kept", 1, Map.of());
            cluster.createTopic("erased", 1, Map.of());
            write(node, "kept", "x".repeat(1000));
            write(node, "erased", SECRET);
            assertThat(run(cluster.node(2), "storage upload").out()).contains("upload=complete");
            assertThat(run(node, "storage status --shards").out())
                    .contains("pendingBytes=0", "leader=")
                    .containsPattern("storedBytes=[1-9]");
            String sizeBefore = run(node, "storage status").out().replaceAll("(?s).*(dataBytes=\\d+ ).*", "$1");

            assertThat(run(node, "topics delete erased --yes").code()).isZero();
            WAIT.until(() -> run(node, "storage status").out(), out -> !out.contains(sizeBefore));
            WAIT.until(() -> run(node, "storage status --json").out(), out -> out.contains("\"complete\""));

            cluster.take(3).close();
            CommandLineRun blocked = run(node, "storage status");
            assertThat(blocked.out()).contains("erasure=blocked", "broker 3 does not respond");
            assertThat(blocked.code()).isOne();
        }
        for (Path file : files()) {
            assertThat(Files.readString(file, ISO_8859_1).contains(SECRET))
                    .as(file.toString())
                    .isFalse();
        }
    }

    @Test
    void clusterRefillsAnEmptiedStoreAfterAFailover() throws Exception {
        try (var cluster = TestCluster.inThisJvm(dir.resolve("nodes"), 3, settings())) {
            cluster.createTopic("t", 1, Map.of());
            cluster.awaitInSync("t", 3);
            int leader = cluster.leader("t");
            TestNode node = cluster.node(leader % 3 + 1);
            write(node, "t", "value");
            assertThat(run(node, "storage upload").code()).isZero();
            WAIT.until(() -> run(node, "storage status"), status -> status.code() == 0);
            cluster.take(leader).close();

            Files.move(dir.resolve("store"), dir.resolve("emptied"));
            Files.createDirectory(dir.resolve("store"));
            cluster.start(leader);
            WAIT.until(() -> run(node, "storage adopt --yes"), adopted -> adopted.code() == 0);

            WAIT.until(() -> run(node, "storage status --verify"), status -> status.code() == 0);
            try (Stream<Path> old = Files.walk(dir.resolve("emptied"))) {
                assertThat(old.filter(file -> file.toString().endsWith(".segment")))
                        .anySatisfy(file -> assertThat(dir.resolve("store")
                                        .resolve(dir.resolve("emptied").relativize(file)))
                                .hasSameBinaryContentAs(file));
            }
        }
    }

    @Test
    void failingStoreIsOnlyAWarning() throws Exception {
        try (TestNode node = TestNode.start(dir.resolve("data"), settings())) {
            Files.move(dir.resolve("store"), dir.resolve("unmounted"));
            write(node, "t", "value");

            WAIT.until(() -> get(node, "/v1/storage"), body -> body.contains("archiving fails on broker"));
            assertThat(run(node, "storage upload --wait 1").err()).contains("archiving fails", "did not finish");
            assertThat(run(node, "health --json").out()).contains("degraded", "BraidObjectStoreFails");
            assertThat(get(node, "/readyz")).isNotEmpty();

            Files.move(dir.resolve("unmounted"), dir.resolve("store"));
            assertThat(run(node, "storage upload").code()).isZero();
            WAIT.untilAsserted(() -> assertThat(get(node, "/metrics"))
                    .contains("braid_archive_objects 1.0", "braid_archive_pending_bytes 0.0"));
        }
    }

    @Test
    void logCommandsListObjectsAndVerifyTheirIndexes() throws Exception {
        String data = dir.resolve("data").toString();
        try (TestNode node = TestNode.start(Path.of(data), settings())) {
            assertThat(run(node, "rules set t remote.storage.enable=true local.retention.ms=1")
                            .code())
                    .isZero();
            assertThat(run(node, "rules set table cleanup.policy=compact max.compaction.lag.ms=1 segment.ms=1")
                            .code())
                    .isZero();
            for (String topic : List.of("t", "table", "table")) {
                write(node, topic, "value");
            }
            WAIT.ignoreExceptions()
                    .until(
                            () -> objects(Path.of(data)),
                            all -> all.stream().anyMatch(InspectedObject::compacted)
                                    && all.stream().allMatch(InspectedObject::inUse));
        }
        assertThat(CommandLineRun.of("log", "inspect", data).out())
                .contains("frontierLsn=", "compacted=true inUse=true");
        assertThat(CommandLineRun.of("log", "verify", data).out())
                .startsWith("good")
                .contains("object indexes");

        List<Path> indexes = files().stream()
                .filter(file -> file.getFileName().toString().matches("object-.*idx"))
                .toList();
        for (Path index : indexes) {
            Files.writeString(index, "damaged");
        }
        assertThat(CommandLineRun.of("log", "verify", data).out()).contains(".idx: corrupt");
        for (Path index : indexes) {
            Files.delete(index);
        }
        assertThat(CommandLineRun.of("log", "verify", data).out()).contains(".idx: missing");
        TestNode.start(Path.of(data), settings()).close();
        assertThat(CommandLineRun.of("log", "verify", data).out()).startsWith("good");
    }

    private static List<InspectedObject> objects(Path data) throws IOException {
        List<InspectedObject> objects = new ArrayList<>();
        for (Path shard : LogInspection.shardDirectories(data)) {
            LogInspection.inspect(shard, new LogVisitor() {
                @Override
                public void onObject(InspectedObject object) {
                    objects.add(object);
                }
            });
        }
        return objects;
    }
}
