package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.read;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes the segment with the middle one of a key's three records on all three replicas. */
@Timeout(180)
class SegmentLostOnAllReplicasTest {
    private static final List<Integer> NODES = List.of(3, 2, 1);

    @TempDir
    Path data;

    private TestCluster<TestNode> cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void historyStaysPartialOnEveryLeaderAndAfterAMove(boolean keepsIndex) throws Exception {
        writeAndLose(keepsIndex);
        WAIT.untilAsserted(() -> assertThat(health()).contains("topic t partition 0 offsets 1..1"));
        WAIT.untilAsserted(() -> assertThat(get("/records/0/0")).contains("first"));
        assertOtherRecordsAreAvailable();
        // The key index has a copy of the lost record if it reached it in time.
        assertThat(history()).containsAnyOf("\"middle\"", "\"partial\":true", "offsets 1..1");

        braid(cluster.node(1), "shards elect " + shard().id() + " --unclean --replica 1");
        WAIT.untilAsserted(() -> assertThat(health()).doesNotContain("has not been repaired"));
        cluster.awaitInSync("t", 3);
        assertPartial();

        for (int leader : List.of(2, 3)) {
            braid(cluster.node(1), "shards elect " + shard().id() + " --unclean --replica " + leader);
            WAIT.until(() -> shard().leader() == leader);
            assertPartial();
        }

        braid(cluster.node(1), "topics move t:0 --shard " + (shard().id() ^ 1) + " --wait");
        assertPartial();
        int follower = shard().leader() % NODES.size() + 1;
        braid(cluster.node(1), "shards elect " + shard().id() + " --unclean --replica " + follower);
        WAIT.until(() -> shard().leader() == follower);
        assertPartial();
    }

    private void assertOtherRecordsAreAvailable() throws Exception {
        cluster.awaitInSync("t", 3);
        assertThat(get("/records/0/2")).contains("last");
        assertThat(get("/records?from=1")).contains("offsets 1..1");
        try (var producer = cluster.node(1).producer()) {
            assertThat(producer.send(new ProducerRecord<>("t", 0, (byte[]) null, "new".getBytes(ISO_8859_1)))
                            .get()
                            .offset())
                    .isEqualTo(3);
        }
        assertThat(health()).contains("topic t partition 0 offsets 1..1");
    }

    /** Each start begins a segment. */
    private void writeAndLose(boolean keepsIndex) throws Exception {
        cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "2");
        cluster.createTopic("t", 1, Map.of("key.index", "true"));
        for (String value : List.of("first", "middle", "last")) {
            cluster.awaitInSync("t", 3);
            try (var producer = cluster.node(1).producer()) {
                producer.send(new ProducerRecord<>("t", 0, "k".getBytes(ISO_8859_1), value.getBytes(ISO_8859_1)))
                        .get();
            }
            NODES.forEach(cluster::stop);
            if (value.equals("last")) {
                deleteMiddleSegments(keepsIndex);
            }
            cluster.startAll();
        }
    }

    private void deleteMiddleSegments(boolean keepsIndex) throws IOException {
        int deleted = 0;
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(path -> path.toString().matches(".*/shards/.*\\.log"))
                    .toList()) {
                if (Files.readString(file, ISO_8859_1).contains("middle")) {
                    Files.delete(file);
                    if (!keepsIndex) {
                        Files.delete(LogFiles.index(file));
                    }
                    deleted++;
                }
            }
        }
        assertThat(deleted).isEqualTo(NODES.size());
    }

    private void assertPartial() throws Exception {
        WAIT.untilAsserted(() -> assertThat(history()).contains("\"offset\":0", "\"offset\":2"));
        assertThat(history()).contains("\"partial\":true");
        assertThat(read(cluster.node(1), "t", 0)).isEqualTo(Map.of(0L, "first", 2L, "last", 3L, "new"));
    }

    private ShardImage shard() {
        ClusterImage image = NodeInternals.image(cluster.node(1).node());
        return image.shardOf(image.topic("t").orElseThrow(), 0);
    }

    private String health() {
        return CommandLineRun.of("health", "--bootstrap", cluster.bootstrap()).out();
    }

    private String history() throws Exception {
        return get("/keys/k");
    }

    private String get(String path) throws Exception {
        return new TestHttpClient(cluster.node(1).adminAddress())
                .get("/v1/topics/t" + path)
                .text();
    }
}
