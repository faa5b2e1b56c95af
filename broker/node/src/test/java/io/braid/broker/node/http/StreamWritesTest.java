package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Writes to streams through all nodes of a cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StreamWritesTest {
    /** The time after which a deletion stops waiting for a stalled leader. */
    private static final Duration DELETION_WAIT = Duration.ofSeconds(2);

    private TestCluster<TestNode> cluster;
    private List<TestHttpClient> nodes;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        cluster = TestCluster.inThisJvm(data, 3, "stream.listener", "127.0.0.1:0", "shards.per.pool", "3");
        cluster.awaitLatestMetadata();
        nodes = Stream.of(1, 2, 3)
                .map(id -> new TestHttpClient(cluster.node(id).streamAddress()))
                .toList();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void expiredStreamIsDeletedWithoutARequest() throws Exception {
        assertThat(nodes.get(0)
                        .send("PUT", "/v1/stream/long", "[1]", "Stream-TTL", "3600")
                        .status())
                .isEqualTo(201);
        assertThat(nodes.get(0)
                        .send("PUT", "/v1/stream/short", "[1]", "Stream-TTL", "0")
                        .status())
                .isEqualTo(201);

        Waits.await("the deletion")
                .until(() ->
                        new TestMoves(cluster.node(1)).image().topic("short").isEmpty());

        assertThat(nodes.get(1).get("/v1/stream/long").text()).isEqualTo("[1]");
    }

    @Test
    void everyNodeSeesACreationOrDeletionImmediately() throws Exception {
        for (int round = 0; round < 6; round++) {
            TestHttpClient one = nodes.get(round % 3);
            TestHttpClient other = nodes.get((round + 1 + round / 3) % 3);
            assertThat(one.send("PUT", "/v1/stream/reused", "[1]").status()).isEqualTo(201);
            assertThat(other.post("/v1/stream/reused", "2").status()).isEqualTo(204);
            long startNs = System.nanoTime();
            assertThat(one.send("DELETE", "/v1/stream/reused", "").status()).isEqualTo(204);
            if (System.nanoTime() - startNs >= DELETION_WAIT.toNanos()) {
                cluster.awaitLatestMetadata();
            }
            assertThat(other.post("/v1/stream/reused", "3").status()).isEqualTo(404);
        }
    }

    @Test
    void streamKeepsItsSettingsAndItsOnlyPartition() throws Exception {
        nodes.get(0).send("PUT", "/v1/stream/fixed", "[1]");
        cluster.awaitLatestMetadata();
        Admin admin = cluster.admin();
        var ttl = new AlterConfigOp(new ConfigEntry("stream.ttl.seconds", "1"), AlterConfigOp.OpType.SET);

        assertThatThrownBy(() -> admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "fixed"), List.of(ttl)))
                        .all()
                        .get())
                .hasMessageContaining("stream.ttl.seconds can be set only when");
        assertThatThrownBy(() -> admin.createPartitions(Map.of("fixed", NewPartitions.increaseTo(2)))
                        .all()
                        .get())
                .hasMessageContaining("is a stream");
    }

    @Test
    void retryOfRecordsForSeveralPartitionsIsStoredOnce() throws Exception {
        cluster.createTopic("wide", 3, Map.of());
        cluster.awaitLatestMetadata();
        String path = "/v1/topics/wide/records";
        String body = "{'records': [{'partition': 0, 'value': 'a'}, {'partition': 1, 'value': 'b'}, {'value': 'c'}]}";

        assertThat(post(0, path, body, 5).json().findValues("offset")).hasSize(3);
        assertThat(post(1, path, body, 5).json().findValues("duplicate")).hasSize(3);
        assertThat(post(2, path, body, 4).status()).isEqualTo(409);
        assertThat(post(0, "/v1/topics/wide/keys/k", "{'value': 'd'}", 9).json().findValues("offset"))
                .hasSize(1);
        assertThat(post(1, "/v1/topics/wide/keys/k", "{'value': 'd'}", 9).json().findValues("duplicate"))
                .hasSize(1);
        assertThat(nodes.get(2).get(path).json().get("records")).hasSize(4);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void appendsAreStoredOnceOnEveryNodeAndAcrossAFailover() throws Exception {
        String path = "/v1/stream/chat";
        assertThat(nodes.get(0).send("PUT", path, "[]").status()).isEqualTo(201);
        assertThat(List.of(post(1, path, "0", 0), post(2, path, "0", 0), post(0, path, "0", 0)))
                .map(Reply::status)
                .containsExactly(200, 204, 204);
        cluster.awaitInSync("chat", 3);
        int leader = cluster.leader("chat");
        int survivor = leader % 3;

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(leader));
        int count = 1;
        while (!stopped.isDone() && count < 500) {
            assertThat(nodes.get(survivor).post(path, "" + count++).status()).isEqualTo(204);
        }
        stopped.join();

        assertThat(post(survivor, path, "0", 0).status()).isEqualTo(204);
        assertThat(post(survivor, path, "0", 2).header("Producer-Expected-Seq")).isEqualTo("1");
        assertThat(nodes.get(survivor).get(path).json())
                .map(JsonNode::asInt)
                .isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    private Reply post(int node, String path, String json, int sequence) throws Exception {
        return nodes.get(node)
                .post(path, json, "Producer-Id", "p", "Producer-Epoch", "0", "Producer-Seq", "" + sequence);
    }
}
