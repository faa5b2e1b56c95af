package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.failure;
import static io.braid.cli.backup.BackupSupport.read;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the middle one of a sole replica's segments, which holds offset 1 of the topic t and all records of the topic tail. */
@Timeout(180)
class LostSegmentTest {
    private static final Map<Long, String> ALL = Map.of(0L, "first", 1L, "middle", 2L, "last");

    /** Makes a batch large enough for a filler. */
    private static final List<Header> PADDING = List.of(new RecordHeader("padding", new byte[32]));

    @TempDir
    Path dir;

    private Path store;

    @BeforeEach
    void createStore() throws IOException {
        store = Files.createDirectory(dir.resolve("store"));
    }

    private TestNode start() throws Exception {
        return TestNode.start(
                dir.resolve("data"),
                BackupSupport.settings(
                        store,
                        "remote.storage.upload.interval.ms",
                        "3600000",
                        "shards.per.pool",
                        "1",
                        "stream.listener",
                        "127.0.0.1:0"));
    }

    /** Each start begins a segment. Returns the middle one. */
    private Path write(String pointAfter) throws Exception {
        for (String value : List.of("first", "middle", "last")) {
            try (TestNode node = start();
                    var producer = node.producer()) {
                if (value.equals("first")) {
                    braid(node, "topics create t --partitions 1 --config key.index=true");
                    braid(node, "topics create tail --partitions 1");
                }
                byte[] bytes = value.getBytes(ISO_8859_1);
                producer.send(new ProducerRecord<>("t", 0, bytes, bytes, PADDING))
                        .get();
                if (value.equals("middle")) {
                    producer.send(new ProducerRecord<>("tail", 0, (byte[]) null, bytes, PADDING))
                            .get();
                }
                if (value.equals(pointAfter)) {
                    BackupSupport.create(node);
                }
            }
        }
        try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
            for (Path file : files.filter(path -> path.toString().matches(".*/shards/.*\\.log"))
                    .toList()) {
                if (Files.readString(file, ISO_8859_1).contains("middle")) {
                    return file;
                }
            }
        }
        throw new AssertionError("no segment has the record");
    }

    private static void delete(Path segment) throws IOException {
        Files.delete(segment);
        Files.delete(LogFiles.index(segment));
    }

    private static void corrupt(Path segment) throws IOException {
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("middle", "muddle"), ISO_8859_1);
    }

    private static void giveUp(TestNode node) {
        int leader = NodeInternals.image(node.node()).shards().iterator().next().leader();
        braid(node, "shards elect 0 --unclean --replica " + leader);
        awaitUndamaged(node);
    }

    private static void assertPartialUpToTheGap(TestNode node) {
        WAIT.untilAsserted(() -> {
            for (String read : List.of("first", "first?from=last:1", "first?direction=backward&limit=1")) {
                assertThat(get(node, "/keys/" + read)).contains("\"offset\":0", "\"partial\":true", "\"version\":\"");
            }
            assertThat(get(node, "/keys/middle")).contains("\"partial\":true");
            assertThat(get(node, "/keys")).contains("\"first\"", "\"partial\":true");
            assertThat(get(node, "/keys/last?from=last:1"))
                    .contains("\"offset\":2")
                    .doesNotContain("partial");
            assertThat(get(node, "/records?key=first&from=earliest")).contains("HISTORY_PARTIAL");
        });
    }

    /** Reads a topic whose offset 1 is given up, by partition and by a scan. */
    private static void assertReadsReportTheLoss(TestNode node, String topic) throws Exception {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        String records = "/v1/topics/" + topic + "/records?from=";
        long lastMs = http.get("/v1/topics/" + topic + "/records/0/2")
                .json()
                .get("timestamp")
                .asLong();
        assertThat(http.get(records + "time:" + (lastMs + 1)).text())
                .contains("\"end\":true")
                .doesNotContain("warnings");
        String scan = "scan.AAAB"; // the start of all shards
        for (String from : List.of("earliest", "1", "last:2", "time:" + (lastMs - 1), scan)) {
            WAIT.untilAsserted(() -> assertThat(http.get(records + from).text()).contains("RECORDS_LOST", "\"last\""));
            var follow =
                    http.request(records + from, "accept", "text/event-stream").build();
            try (var lines = http.client()
                    .send(follow, HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                assertThat(lines.takeWhile(line -> !line.contains("\"last\"")).toList())
                        .as(from)
                        .anyMatch(line -> line.contains("RECORDS_LOST"));
            }
            String end = http.get(records + from).json().get("cursor").asText();
            assertThat(http.get(records + end).text()).contains("\"end\":true").doesNotContain("warnings");
        }
        assertThat(http.get(records + "2").text()).doesNotContain("warnings");
        var first = http.get(records + "earliest&limit=1").json();
        assertThat(first.has("warnings")).isFalse();
        assertThat(http.get(records + first.get("cursor").asText()).text()).contains("RECORDS_LOST");
    }

    private static void assertViewAndStreamReportTheLoss(TestNode node) throws Exception {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        braid(node, "topics create view --view-of t");
        String records = "/v1/topics/view/records?from=";
        for (String from : List.of("earliest", "time:1h")) {
            WAIT.untilAsserted(() -> assertThat(http.get(records + from).text()).contains("RECORDS_LOST", "\"last\""));
        }
        String end = http.get(records + "earliest").json().get("cursor").asText();
        braid(node, "topics create tardy --partitions 1");
        http.post("/v1/topics/tardy/records", "{'value': 'later'}");
        assertThat(http.get(records + end).text()).contains("later").doesNotContain("RECORDS_LOST");

        TestHttpClient streams = new TestHttpClient(node.streamAddress());
        HttpHeaders chunk;
        String offset = "-1";
        do {
            var request = streams.request("/v1/stream/t?offset=" + offset).build();
            chunk = streams.client()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .headers();
            offset = chunk.firstValue("stream-next-offset").orElseThrow();
        } while (chunk.firstValue("stream-partial").isEmpty()
                && chunk.firstValue("stream-up-to-date").isEmpty());
        assertThat(chunk.firstValue("stream-partial")).contains("true");
    }

    private static void assertPartialCopy(TestNode node) {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        WAIT.untilAsserted(() ->
                assertThat(http.get("/v1/topics/copy/keys/first").text()).contains("\"offset\":0", "\"partial\":true"));
    }

    private static String health(TestNode node) {
        return CommandLineRun.of("health", "--bootstrap", node.bootstrap()).out();
    }

    private static void awaitUndamaged(TestNode node) {
        WAIT.untilAsserted(() -> assertThat(health(node)).doesNotContain("has not been repaired"));
    }

    private static void awaitNamed(TestNode node) {
        WAIT.untilAsserted(() -> assertThat(health(node))
                .contains("topic t partition 0 offsets 1..1", "topic tail partition 0 offsets 0..0"));
    }

    private static String get(TestNode node, String path) throws Exception {
        return new TestHttpClient(node.adminAddress())
                .get("/v1/topics/t" + path)
                .text();
    }

    @ParameterizedTest
    @ValueSource(strings = {"batch", "file", "both", "unsealed"})
    void restorePointRepairsTheLog(String lost) throws Exception {
        Path segment = write(lost.equals("unsealed") ? "middle" : "last");
        switch (lost) {
            case "batch" -> corrupt(segment);
            case "file" -> Files.delete(segment);
            default -> delete(segment);
        }

        try (TestNode node = start()) {
            WAIT.untilAsserted(() -> assertThat(get(node, "/records/0/1")).contains("middle"));
            WAIT.untilAsserted(() -> assertThat(get(node, "/keys/middle"))
                    .contains("\"offset\":1")
                    .doesNotContain("partial"));
            BackupSupport.create(node);
            assertThat(read(node, "t", 0)).isEqualTo(ALL);
            assertThat(read(node, "tail", 0)).isEqualTo(Map.of(0L, "middle"));
            assertThat(braid(node, "backup list")).doesNotContain("lost-after");
            assertThat(health(node)).doesNotContain("has not been repaired");
        }
    }

    @Test
    void lossIsReportedUntilAnOperatorAcceptsIt() throws Exception {
        delete(write(""));
        try (TestNode node = start()) {
            awaitNamed(node);
        }

        try (TestNode node = start()) {
            awaitNamed(node);
            assertThat(get(node, "/records?from=1")).contains("offsets 1..1");
            assertThat(failure("backup create --bootstrap " + node.bootstrap()))
                    .contains("topic t partition 0 offsets 1..1");
            WAIT.untilAsserted(() -> assertThat(get(node, "/keys/first"))
                    .contains("\"offset\":0", "\"partial\":true")
                    .doesNotContain("\"version\":\""));
            // The read fails if the index reached this key before the segment was lost.
            assertThat(get(node, "/keys/middle")).containsAnyOf("offsets 1..1", "\"partial\":true");
            assertThat(get(node, "/keys/first?direction=backward&limit=1")).contains("\"partial\":true");
            assertThat(get(node, "/keys/last?direction=backward&limit=1")).contains("\"offset\":2", "\"version\":\"");

            giveUp(node);
            assertPartialUpToTheGap(node);
            assertReadsReportTheLoss(node, "t");
            assertViewAndStreamReportTheLoss(node);
        }

        try (TestNode node = start()) {
            BackupSupport.create(node);
            braid(node, "topics restore t --to copy");
            braid(node, "topics restore tail --to tail-copy");
            assertPartialCopy(node);
            for (int uploads = 0; uploads < 2; uploads++) {
                for (String topic : List.of("t", "copy")) {
                    assertThat(read(node, topic, 0)).isEqualTo(Map.of(0L, "first", 2L, "last"));
                }
                assertThat(read(node, "tail", 0)).isEmpty();
                assertThat(read(node, "tail-copy", 0)).isEmpty();
                braid(node, "storage upload");
                assertPartialUpToTheGap(node);
            }
        }
    }

    @Test
    void readsByKeyStayPartialAfterABatchIsGivenUp() throws Exception {
        corrupt(write(""));
        try (TestNode node = start()) {
            WAIT.untilAsserted(() -> assertThat(get(node, "/records?from=1")).contains("offsets 1..1"));
            awaitNamed(node);
            giveUp(node);
            assertPartialUpToTheGap(node);
            assertViewAndStreamReportTheLoss(node);
        }
        try (TestNode node = start()) {
            assertPartialUpToTheGap(node);
            assertThat(read(node, "t", 0)).isEqualTo(Map.of(0L, "first", 2L, "last"));
            assertThat(read(node, "tail", 0)).isEmpty();

            BackupSupport.create(node);
            braid(node, "topics restore t --to copy");
            assertPartialCopy(node);
            assertReadsReportTheLoss(node, "t");
            assertReadsReportTheLoss(node, "copy");
        }
    }

    @Test
    void standbyGetsTheMarkOfAGivenUpSegment() throws Exception {
        delete(write(""));
        try (TestNode node = start();
                TestNode standby = TestNode.start(dir.resolve("standby"))) {
            awaitNamed(node);
            giveUp(node);

            braid(standby, "mirror create source --from " + node.bootstrap());

            WAIT.untilAsserted(() -> assertThat(get(standby, "/keys/last")).contains("\"offset\":2"));
            assertThat(get(standby, "/keys/first")).contains("\"offset\":0", "\"partial\":true");
            assertThat(read(standby, "t", 0)).isEqualTo(Map.of(0L, "first", 2L, "last"));
            assertReadsReportTheLoss(standby, "t");
        }
    }

    @Test
    void restoreThatHealthRecommendsWorksWhileTheLogIsDamaged() throws Exception {
        delete(write("first"));
        try (TestNode node = start()) {
            awaitNamed(node);
            assertThat(health(node))
                    .contains("braid topics restore TOPIC --to NAME")
                    .doesNotContain("--replace");

            braid(node, "topics restore t --to copy");

            assertThat(read(node, "copy", 0)).isEqualTo(Map.of(0L, "first"));
        }
    }

    @Test
    void lossEndsWithTheDeletionOfItsRecords() throws Exception {
        delete(write(""));

        try (TestNode node = start()) {
            awaitNamed(node);
            assertThat(get(node, "/keys/middle")).contains("offsets 1..1", "see braid health");
            braid(node, "topics trim t:0 --before 2");
            braid(node, "topics delete tail");

            awaitUndamaged(node);
            BackupSupport.create(node);
            assertThat(read(node, "t", 0)).isEqualTo(Map.of(2L, "last"));
        }
    }
}
