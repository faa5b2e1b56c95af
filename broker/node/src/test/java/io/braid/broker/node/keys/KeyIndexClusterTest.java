package io.braid.broker.node.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of key indexes on three replicas. Each test indexes the topic {@code t.N}, and then deletes it. */
@Timeout(120)
class KeyIndexClusterTest {
    private static final int KEYS = 100;
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private static TestCluster<TestNode> cluster;
    private static int topics;

    private final String topic = nextTopic();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.inThisJvm(
                directory.resolve("data"), 3, TieredTopics.settings(directory.resolve("store"), "shards.per.pool=2"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static String nextTopic() {
        return "t." + topics++;
    }

    @AfterEach
    void deletingTheLastIndexedTopicRemovesAllFiles() throws Exception {
        cluster.admin().deleteTopics(List.of(topic)).all().get();
        Waits.await("no index has files")
                .until(() -> NODES.stream().allMatch(node -> files(node).isEmpty()));
    }

    @Test
    void everyReplicaBuildsFromTheArchiveAndFollowsAMove() throws Exception {
        cluster.createTopic(topic, 1, TieredTopics.TIERED);
        write(1000, 5000, "none");
        TieredTopics.awaitLocalStart(cluster.admin(), topic, 500);
        assertThat(NODES).allMatch(node -> files(node).isEmpty());

        set(topic, "true");
        awaitHistory(1, 0, 1000);
        awaitEntries(1000);

        new TestMoves(cluster.node(1)).move(topic, 0);
        write(200, 10, "lz4");
        awaitHistory(1, 0, 1200);
    }

    @Test
    void addedPartitionsAcceptKeysOnlyOnceEveryBrokerKnowsThem() throws Exception {
        cluster.createTopic(topic, 1, Map.of("key.index", "true"));
        cluster.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(4)))
                .all()
                .get();

        try (var producer = cluster.node(1).producer()) {
            for (int partition = 1; partition < 4; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, new byte[1], new byte[1]))
                        .get();
            }
        }

        for (int node : NODES) {
            assertThat(new TestHttpClient(cluster.node(node).adminAddress())
                            .get("/v1/topics/" + topic + "/keys/%00")
                            .text())
                    .contains("KEY_ORDER_UNKNOWN");
        }
    }

    @Test
    void aRuleAppliesToAReplicaThatWasDownAndCorruptionIsRebuilt() throws Exception {
        cluster.createTopic(topic, 1, Map.of());
        write(1000, 10, "zstd"); // A start verifies only runs of up to 64 KiB, and this one may not be compressed yet.
        int leader = cluster.leader(topic);
        cluster.stop(leader);
        set(topic + "*", "true");
        awaitHistory(leader % 3 + 1, 0, 1000);
        cluster.start(leader);
        awaitEntries(1000);

        cluster.stop(leader);
        for (File run : files(leader)) {
            byte[] bytes = Files.readAllBytes(run.toPath());
            bytes[bytes.length / 2] ^= run.getName().equals("keys") ? (byte) 0 : (byte) 1;
            Files.write(run.toPath(), bytes);
        }
        cluster.start(leader);
        assertThat(metric(leader, "rebuilds_total")).isEqualTo(1);
        awaitEntries(1000);
        assertThat(metric(leader, "failing")).isZero();

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(800)))
                .all()
                .get();
        awaitHistory(leader, 800, 1000);
        awaitEntries(200);
    }

    @Test
    void viewsRejectAnIndex() throws Exception {
        assertThatThrownBy(() -> cluster.createTopic(topic, 2, Map.of("view.of", "a.", "key.index", "true")))
                .hasMessageContaining("cannot be set for a view");
        cluster.createTopic(topic, 1, Map.of());
    }

    /** Writes records whose key is their offset modulo {@link #KEYS}. */
    private void write(int count, int valueBytes, String codec) {
        try (var producer = cluster.node(1).producer("compression.type", codec)) {
            for (int i = 0; i < count; i++) {
                byte[] key = ("k" + i % KEYS).getBytes(StandardCharsets.UTF_8);
                var unused = producer.send(new ProducerRecord<>(topic, key, new byte[valueBytes]));
            }
        }
    }

    private static void set(String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("key.index", value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(change)))
                .all()
                .get();
    }

    /** Waits for the first successful read of one key, which must be complete. */
    private void awaitHistory(int node, long from, long end) {
        TestHttpClient http = new TestHttpClient(cluster.node(node).adminAddress());
        TestHttpClient.Reply reply = Waits.await("the index is ready")
                .until(() -> http.get("/v1/topics/" + topic + "/keys/k7"), response -> response.status() == 200);
        List<Long> offsets = new ArrayList<>();
        reply.json()
                .path("records")
                .forEach(record -> offsets.add(record.path("offset").asLong()));
        assertThat(offsets)
                .isEqualTo(LongStream.range(from, end)
                        .filter(offset -> offset % KEYS == 7)
                        .boxed()
                        .toList());
    }

    private static void awaitEntries(long entries) {
        for (int node : NODES) {
            Waits.await("node " + node + " has " + entries + " entries")
                    .until(() -> metric(node, "entries"), now -> now == entries);
        }
    }

    private static long metric(int node, String name) throws Exception {
        String prefix = "braid_key_index_" + name + " ";
        return new TestHttpClient(cluster.node(node).adminAddress())
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private static List<File> files(int node) {
        return TieredTopics.files(cluster.data(node).toFile())
                .filter(file -> file.getName().startsWith("keys"))
                .toList();
    }
}
