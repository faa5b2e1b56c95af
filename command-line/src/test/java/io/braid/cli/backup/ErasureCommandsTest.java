package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.failure;
import static io.braid.cli.backup.BackupSupport.read;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Erases records whose values contain {@link #SECRET}, and follows them into dead letters, backups and a standby. */
@Timeout(180)
class ErasureCommandsTest {
    private static final String SECRET = "s3cr3t";
    private static final String KEY = SECRET + "-key";
    private static final String NOW = " --deadline 1ms --yes";

    @TempDir
    Path dir;

    private TestNode start(String name, String... more) throws Exception {
        return TestNode.start(
                dir.resolve(name),
                Stream.concat(
                                Stream.of(
                                        "log.rewrite.interval.ms",
                                        "50",
                                        "shards.per.pool",
                                        "1",
                                        "offsets.topic.num.partitions",
                                        "1"),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    private TestNode startWithStore(String name) throws Exception {
        return start(
                name,
                BackupSupport.settings(
                        Files.createDirectories(dir.resolve(name + "-store")),
                        "shards.per.pool",
                        "1",
                        "backup.retention.ms",
                        "2000",
                        "remote.storage.delete.grace.ms",
                        "4000"));
    }

    private static void write(TestNode node, String topic, String... lines) {
        braid(node, "topics create " + topic + " --if-not-exists --partitions 1");
        assertThat(CommandLineRun.withInput(
                                String.join("\n", lines), "produce", topic, "-K", "=", "--bootstrap", node.bootstrap())
                        .code())
                .isZero();
    }

    private static String erase(TestNode node, String arguments) {
        return braid(node, "erase " + arguments).split("[= ]", -1)[1];
    }

    private static void awaitReceipt(TestNode node, String id, String... parts) {
        WAIT.pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(CommandLineRun.of("erasures", id, "--bootstrap", node.bootstrap())
                                .out())
                        .contains(parts));
    }

    private void assertNoSecretIn(String name) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve(name))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), ISO_8859_1).contains(SECRET))
                        .as(file.toString())
                        .isFalse();
            }
        }
    }

    @Test
    void noRestoreRevivesRecordsWhileAHoldOrASecondStoreDelaysTheReceipt() throws Exception {
        Path vault = Files.createDirectory(dir.resolve("vault"));
        String copy = "backup copy --from file://" + dir.resolve("node-store") + " --to file://" + vault;
        try (TestNode node = startWithStore("node")) {
            write(node, "orders", KEY + "=" + SECRET, "other=kept");
            write(node, "user.1", "k=" + SECRET);
            braid(node, "storage upload");
            WAIT.untilAsserted(() -> braid(node, "backup hold audit " + BackupSupport.create(node)));
            write(node, "orders", KEY + "=" + SECRET);
            braid(node, "topics delete user.1");
            Path keys = Files.writeString(dir.resolve("keys.csv"), "name;id\r\nx;" + KEY + "\r\n", UTF_16);
            assertThat(failure("erase orders --key a --bootstrap " + node.bootstrap()))
                    .contains("1 key of the topic orders (searching 3 records)", "--yes");

            String ofKey = erase(node, "orders --column id --keys-file " + keys + NOW);
            String ofTopic = erase(node, "--prefix user." + NOW);

            braid(copy);
            assertThat(failure("topics restore user.1 --bootstrap " + node.bootstrap()))
                    .contains(ofTopic);
            braid(node, "topics restore orders --to old");
            assertThat(read(node, "old", 0)).isEqualTo(Map.of(1L, "kept"));
            awaitReceipt(node, ofKey, "state=overdue", "replicas: complete", "the hold audit keeps");
            awaitReceipt(node, ofTopic, "replicas: complete");
            assertThat(CommandLineRun.of("health", "--bootstrap", node.bootstrap())
                            .out())
                    .contains("status=unhealthy", "overdue: 2");
            braid(BackupSupport.restore(vault, Files.createDirectory(dir.resolve("new-store")), dir.resolve("new")));

            braid(node, "backup release audit");
            try (TestNode restored = startWithStore("new")) {
                write(restored, "orders", KEY + "=later");
                assertThat(read(restored, "orders", 0)).isEqualTo(Map.of(1L, "kept", 2L, "later"));
                assertThat(braid(restored, "topics list")).doesNotContain("user.1");
            }
            awaitReceipt(node, ofKey, "restore points: complete", "run braid backup copy --expire");
            braid("backup release audit --from file://" + vault);
            WAIT.untilAsserted(() -> braid(node, "backup hold clean " + BackupSupport.create(node)));
            braid(copy + " --expire --set backup.retention.ms=1");
            awaitReceipt(node, ofKey, "state=complete");
        }
        assertNoSecretIn("node");
    }

    @Test
    void restoredCopiesAreErasedWithTheirOriginal() throws Exception {
        try (TestNode node = startWithStore("node")) {
            write(node, "orders", KEY + "=" + SECRET, "other=kept");
            write(node, "user.1", "k=" + SECRET);
            braid(node, "storage upload");
            WAIT.untilAsserted(() -> braid(node, "backup hold audit " + BackupSupport.create(node)));
            braid(node, "topics restore orders --to old");
            braid(node, "topics restore --prefix user. --to former.");
            braid(node, "backup release audit");
            write(node, "old", "other=later");

            assertThat(braid(node, "erase orders --dry-run --key typo --key " + KEY))
                    .contains("its restored copies in old", "found 1 record", "none for 'typo'");
            assertThat(failure("erase orders --yes --bootstrap " + node.bootstrap()))
                    .contains("old also has other records");
            String ofKey = erase(node, "orders --key " + KEY + NOW);
            String ofTopic = erase(node, "user.1" + NOW);

            assertThat(read(node, "old", 0)).isEqualTo(Map.of(1L, "kept", 2L, "later"));
            assertThat(braid(node, "topics list")).doesNotContain("former.1");
            for (String id : List.of(ofKey, ofTopic)) {
                awaitReceipt(node, id, "erasedRecords=1", "restored copy ", "replicas: complete");
            }
        }
        assertNoSecretIn("node");
    }

    @Test
    void tombstoneReachesRestoredCopiesAndOutlastsTheRewrite() throws Exception {
        try (TestNode node = startWithStore("node")) {
            write(node, "orders", "leaving=" + SECRET, "other=kept");
            BackupSupport.create(node);
            braid(node, "topics restore orders --to old");

            String id = erase(node, "orders --key leaving --tombstone" + NOW);

            awaitReceipt(node, id, "tombstones=1", "replicas: complete");
            for (String topic : List.of("orders", "old")) {
                assertThat(new TestHttpClient(node.adminAddress())
                                .get("/v1/topics/" + topic + "/records?key=leaving")
                                .json()
                                .get("records"))
                        .singleElement()
                        .matches(record -> record.get("value").isNull());
            }
        }
    }

    @Test
    void standbyWaitsCanCancelAndSparesItsOwnAndLaterTopics() throws Exception {
        try (TestNode east = start("east");
                TestNode west = start("west")) {
            write(east, "orders", KEY + "=" + SECRET, "other=kept");
            write(east, "user.1", "k=" + SECRET);
            write(west, "user.local", "k=kept");
            braid(west, "mirror create east --from " + east.bootstrap());
            WAIT.untilAsserted(() -> {
                assertThat(braid(west, "topics list")).contains("orders", "user.1");
                assertThat(read(west, "orders", 0)).hasSize(2);
                assertThat(read(west, "user.1", 0)).hasSize(1);
                assertThat(new TestMoves(east).image().erasures().standbys()).hasSize(1);
            });
            braid(west, "mirror pause east");

            String ofKey = erase(east, "orders --key " + KEY + NOW);
            String ofTopic = erase(east, "--prefix user." + NOW);

            write(east, "user.2", "k=later");
            awaitReceipt(east, ofKey, "replicas: complete", "may be paused");
            braid(west, "mirror resume east");
            awaitReceipt(east, ofTopic, "unless you cancel it there");
            assertThat(braid(west, "mirror verify east --topic orders --from " + east.bootstrap()))
                    .contains("compacted-records=1");
            braid(west, "erasures --cancel " + ofTopic);
            awaitReceipt(east, ofTopic, "canceled there");
            assertThat(read(west, "user.1", 0)).containsValue(SECRET);
            assertThat(failure("erase orders --yes --bootstrap " + west.bootstrap()))
                    .contains("link's source");
            braid(west, "erasures --start " + ofTopic);
            braid(west, "erasures --start " + ofKey);
            awaitReceipt(east, ofTopic, "state=complete");
            awaitReceipt(east, ofKey, "state=complete");
            write(east, "orders", "other=later");
            WAIT.until(() -> read(west, "orders", 0), Map.of(1L, "kept", 2L, "later")::equals);
            assertThat(braid(west, "topics list"))
                    .contains("user.local", "user.2")
                    .doesNotContain("user.1");
        }
        assertNoSecretIn("east");
        assertNoSecretIn("west");
    }

    @Test
    void deadLettersAreErasedAndNotWrittenAgain() throws Exception {
        try (TestNode node = start("node")) {
            write(node, "jobs", KEY + "=" + SECRET, "other=kept");
            write(node, "user.1", "k=" + SECRET);
            reject(node, "a", "jobs,user.1", 3);
            reject(node, "b", "dlq.a", 3);
            braid(node, "queues configure b --config errors.deadletterqueue.topic.name=");
            braid(node, "topics alter dlq.b --config errors.deadletterqueue.group.enable=false");

            erase(node, "jobs --yes --key " + KEY);
            assertThat(read(node, "dlq.a", 0).values())
                    .containsExactlyInAnyOrder("kept", SECRET); // the other is of user.1
            reject(node, "c", "jobs", 1);
            awaitReceipt(node, erase(node, "user.1" + NOW), "state=complete", "dead letters: complete");

            assertThat(read(node, "dlq.a", 0).values()).containsExactly("kept");
            assertThat(read(node, "dlq.b", 0).values()).containsExactly("kept");
        }
        assertNoSecretIn("node");
    }

    @Test
    @Tag("release")
    void rateThatCannotMeetTheDeadlineIsReported() throws Exception {
        try (TestNode node = start("node", "log.rewrite.bytes.per.second", "1048576");
                var producer = node.producer()) {
            braid(node, "topics create t --partitions 1");
            assertThat(CommandLineRun.of("erase", "t", "-k", "0", "--dry-run", "--bootstrap", node.bootstrap())
                            .err())
                    .doesNotContain("log.rewrite.bytes.per.second");
            for (int i = 0; i < 1000; i++) {
                var unused =
                        producer.send(new ProducerRecord<>("t", new byte[] {(byte) ('0' + i % 2)}, new byte[60_000]));
            }
            producer.flush();

            CommandLineRun run = CommandLineRun.of(
                    "erase", "t", "-k", "0", "--deadline", "40s", "-y", "--bootstrap", node.bootstrap());

            assertThat(run.err()).contains("raise log.rewrite.bytes.per.second");
            WAIT.until(() -> braid(node, "health").contains("the rewrite rate cannot meet: 1"));
        }
    }

    private static void reject(TestNode node, String group, String topics, long records) {
        TopicPartition letters = new TopicPartition("dlq." + group, 0);
        braid(
                node,
                "topics create " + letters.topic()
                        + " --partitions 1 --config errors.deadletterqueue.group.enable=true");
        braid(
                node,
                "queues configure " + group
                        + " --config share.auto.offset.reset=earliest --config errors.deadletterqueue.copy.record.enable=true --config errors.deadletterqueue.topic.name="
                        + letters.topic());
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                20);
        try (var worker = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                var consumer = node.consumer()) {
            worker.subscribe(List.of(topics.split(",")));
            WAIT.until(() -> {
                worker.poll(Duration.ofMillis(50))
                        .forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
                return consumer.endOffsets(List.of(letters)).get(letters) == records;
            });
        }
    }
}
