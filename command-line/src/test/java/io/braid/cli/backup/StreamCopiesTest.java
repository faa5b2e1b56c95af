package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the state of streams survives the deletion of their records, and reaches every kind of copy. */
class StreamCopiesTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String EXPIRY = "2999-01-01T00:00:00Z";
    private static final List<String> STREAMS = List.of("s.open", "s.closed", "s.trimmed", "s.intact");

    @TempDir
    Path dir;

    @Test
    void stateSurvivesRestartsMovesRestoresAndAPromotion() throws Exception {
        String[] settings =
                BackupSupport.settings(Files.createDirectory(dir.resolve("store")), "stream.listener", "127.0.0.1:0");
        try (TestNode node = TestNode.start(dir.resolve("source"), settings);
                Admin admin = node.admin()) {
            braid(node, "topics create all --config view.of=s. --config view.reordering.enable=true");
            for (String name : STREAMS) {
                assertThat(send(node, "PUT", name, "", "Stream-Expires-At", EXPIRY)
                                .status())
                        .isEqualTo(201);
                assertThat(append(node, name, 0, "[1]", false)).isEqualTo(200);
                assertThat(append(node, name, 1, "[2,3]", false)).isEqualTo(200);
            }
            assertThat(append(node, "s.closed", 2, "", true)).isEqualTo(204);
            assertThat(append(node, "s.intact", 2, "", true)).isEqualTo(204);
            admin.deleteRecords(Map.of(
                            new TopicPartition("s.open", 0), RecordsToDelete.beforeOffset(-1),
                            new TopicPartition("s.closed", 0), RecordsToDelete.beforeOffset(-1),
                            new TopicPartition("s.trimmed", 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
        }
        try (TestNode node = TestNode.start(dir.resolve("source"), settings)) {
            assertState(node, "s.");

            STREAMS.forEach(name -> new TestMoves(node).move(name, 0));
            assertState(node, "s.");
            assertThat(IntStream.range(0, 3)
                            .boxed()
                            .flatMap(partition -> BackupSupport.read(node, "all", partition).values().stream()))
                    .containsExactlyInAnyOrder("1", "2", "3", "3");

            BackupSupport.create(node);
            braid(node, "topics restore --prefix s. --to r.");
            assertState(node, "r.");

            for (String name : List.of("r.open", "r.closed", "r.trimmed", "r.intact")) {
                assertThat(send(node, "DELETE", name, "").status()).isEqualTo(204);
                assertThat(send(node, "PUT", name, "[9]").status()).isEqualTo(201);
            }
            braid(node, "topics restore --prefix s. --to r. --replace");
            assertState(node, "r.");

            assertPromotedState(node);
        }
    }

    private void assertPromotedState(TestNode source) throws Exception {
        try (TestNode standby = TestNode.start(
                        dir.resolve("standby"), "stream.listener", "127.0.0.1:0", "shards.per.pool", "1");
                var producer = standby.producer()) {
            braid(standby, "mirror create east --prefix r. --from " + source.bootstrap());
            WAIT.until(() -> isClosed(standby, "r.closed"));
            braid(standby, "mirror promote east");

            assertState(standby, "r.");
            assertThat(append(standby, "r.open", 2, "[4]", false)).isEqualTo(200);
            assertThatThrownBy(() -> producer.send(BackupSupport.record("r.closed", 0, "late"))
                            .get())
                    .hasMessageContaining("the stream is closed");
        }
    }

    private static void assertState(TestNode node, String prefix) throws Exception {
        for (String name : List.of(prefix + "open", prefix + "trimmed")) {
            assertThat(send(node, "HEAD", name, "").header("Stream-Expires-At"))
                    .as(name)
                    .isEqualTo(EXPIRY);
            assertThat(isClosed(node, name)).as(name).isFalse();
            assertThat(append(node, name, 1, "[2,3]", false)).as(name).isEqualTo(204);
            assertThat(send(node, "POST", name, "[9]", "Stream-Seq", "1").status())
                    .as(name)
                    .isEqualTo(409);
        }
        for (String name : List.of(prefix + "closed", prefix + "intact")) {
            assertThat(isClosed(node, name)).as(name).isTrue();
            assertThat(append(node, name, 2, "", true)).as(name).isEqualTo(204);
            assertThat(send(node, "POST", name, "[9]").status()).as(name).isEqualTo(409);
        }
        assertThat(BackupSupport.read(node, prefix + "intact", 0).values()).containsExactly("1", "2", "3");
        assertThat(send(node, "GET", prefix + "trimmed", "").text()).isEqualTo("[3]");
    }

    private static boolean isClosed(TestNode node, String topic) throws Exception {
        return send(node, "HEAD", topic, "")
                .headers()
                .firstValue("Stream-Closed")
                .isPresent();
    }

    private static int append(TestNode node, String topic, int sequence, String json, boolean closes) throws Exception {
        return send(
                        node,
                        "POST",
                        topic,
                        json,
                        "Producer-Id",
                        "p",
                        "Producer-Epoch",
                        "7",
                        "Producer-Seq",
                        "" + sequence,
                        "Stream-Seq",
                        "" + sequence,
                        "Stream-Closed",
                        "" + closes)
                .status();
    }

    private static Reply send(TestNode node, String method, String topic, String json, String... headers)
            throws Exception {
        String[] all = Stream.concat(Stream.of("content-type", "application/json"), Stream.of(headers))
                .toArray(String[]::new);
        return new TestHttpClient("http", node.streamAddress(), HTTP)
                .send(method, "/v1/stream/" + topic.replace('.', '/'), json, all);
    }
}
