package io.braid.broker.node.http;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.DeletionCondition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Any node serves HTTP requests for the whole cluster. */
@Timeout(180)
class HttpClusterTest {
    private static final int PARTITIONS = 6;

    @TempDir
    Path data;

    /** Receives at one node, acknowledges at the next, and checks the totals at the third. */
    private static void consumeAsQueue(TestCluster<TestNode> cluster, List<TestHttpClient> nodes, int records)
            throws Exception {
        String queue = "/v1/queues/workers";
        nodes.get(0).send("PATCH", queue + "/settings", "{'settings': {'share.auto.offset.reset': 'earliest'}}");
        cluster.awaitLatestMetadata();
        for (int done = 0, turn = 0; done < records; turn++) {
            Reply received =
                    nodes.get(turn % 3).post(queue + "/receive", "{'topic': 't', 'maxRecords': 4, 'waitMs': 20000}");
            assertThat(received.json().findValuesAsText("deliveryCount"))
                    .as(received.text())
                    .hasSizeBetween(1, 4)
                    .containsOnly("1");
            Reply acknowledged = nodes.get((turn + 1) % 3)
                    .post(
                            queue + "/acknowledge",
                            "{'receipts': " + received.json().findValues("receipt") + "}");
            assertThat(acknowledged.status()).as(acknowledged.text()).isEqualTo(200);
            done += acknowledged.json().get("succeeded").asInt();
        }
        assertThat(nodes.get(2).get("/v1/queues").text()).contains("\"partitions\":" + PARTITIONS + ",\"backlog\":0,");
        assertThat(nodes.get(1).send("DELETE", queue, "").status()).isEqualTo(204);
        assertThat(nodes.get(0).get("/v1/queues").json().get("queues")).isEmpty();
    }

    /** Deletes a topic at its end offset, through a node that does not lead it. */
    private static void deleteConditionally(TestCluster<TestNode> cluster, List<TestHttpClient> nodes)
            throws Exception {
        cluster.createTopic("ended", 1, Map.of());
        cluster.awaitInSync("ended", 3);
        cluster.awaitLatestMetadata();
        TestHttpClient node = nodes.get(cluster.leader("ended") % 3);
        node.post("/v1/topics/ended/records", "{'value': 1}");
        DeleteTopicsRequestData outdated = new DeleteTopicsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState()
                        .setTopicId(Uuid.fromString(
                                node.get("/v1/topics/ended").json().get("id").asText()))));
        DeletionCondition.addTo(outdated, 0);
        try (RawConnection leader =
                new RawConnection(cluster.node(cluster.leader("ended")).port())) {
            DeleteTopicsResponseData rejected = leader.call(ApiKeys.DELETE_TOPICS, 6, outdated);
            assertThat(rejected.responses().iterator().next().errorCode()).isEqualTo(AppendCondition.CONFLICT.code());
        }

        Reply deleted = node.send("DELETE", "/v1/topics/ended", "", "if-match", "1");

        assertThat(deleted.status()).as(deleted.text()).isEqualTo(204);
        assertThat(node.get("/v1/topics/ended").status()).isEqualTo(404);
    }

    /** Appends to a key through each node in turn, and reads a key that is in every partition. */
    private static void useKeys(TestCluster<TestNode> cluster, List<TestHttpClient> nodes) throws Exception {
        cluster.createTopic("keyed", PARTITIONS, Map.of("key.index", "true", "key.partitioner", "none"));
        cluster.awaitInSync("keyed", 3);
        String topic = "/v1/topics/keyed";
        for (int partition = 0; partition < PARTITIONS; partition++) {
            nodes.get(0).post(topic + "/keys/spread", "{'value': 1, 'partition': " + partition + "}");
        }
        nodes.get(0).send("PATCH", topic, "{'settings': {'key.partitioner': 'crc32'}}");
        cluster.awaitLatestMetadata();
        Waits.await("the index is ready")
                .until(() -> nodes.get(1).get(topic).text().contains("\"ready\""));
        for (TestHttpClient node : nodes) {
            assertThat(node.get(topic + "/keys/spread").json().get("records")).hasSize(PARTITIONS);
            assertThat(node.get(topic + "/records?key=spread").json().get("records"))
                    .hasSize(PARTITIONS);
            String version = node.get(topic + "/keys/a").header("etag");
            for (int status : new int[] {200, 412}) {
                Reply written = node.post(topic + "/keys/a", "{'value': 1}", "if-match", version);
                assertThat(written.status()).as(written.text()).isEqualTo(status);
            }
        }
    }

    @Test
    void everyNodeWritesAndReadsPartitionsThatOthersLead() throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3)) {
            cluster.createTopic("t", PARTITIONS, Map.of());
            cluster.awaitInSync("t", 3);
            List<TestHttpClient> nodes = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                nodes.add(new TestHttpClient(cluster.node(id).adminAddress()));
            }
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int i = 0; i < nodes.size(); i++) {
                    Reply written = nodes.get(i)
                            .post(
                                    "/v1/topics/t/records",
                                    "{'partition': " + partition + ", 'value': 1}",
                                    "if-match",
                                    "" + i);
                    assertThat(written.status()).as(written.text()).isEqualTo(200);
                }
                for (TestHttpClient node : nodes) { // whether or not it leads the partition
                    Reply late = node.post(
                            "/v1/topics/t/records", "{'partition': " + partition + ", 'value': 1}", "if-match", "1");
                    assertThat(late.status()).as(late.text()).isEqualTo(412);
                    assertThat(late.json().at("/error/end").asInt()).isEqualTo(3);
                }
            }
            consumeAsQueue(cluster, nodes, 3 * PARTITIONS);
            for (TestHttpClient node : nodes) {
                assertThat(node.get("/v1/topics/t/records").json().get("records"))
                        .hasSize(3 * PARTITIONS);
                JsonNode topic = node.get("/v1/topics/t").json();
                assertThat(topic.get("records").asInt()).as(topic.toString()).isEqualTo(3 * PARTITIONS);
                assertThat(node.get("/v1/overview").json().findValues("diskTotal"))
                        .hasSize(3);
                assertThat(node.get("/v1/overview").json().findValuesAsText("alert"))
                        .as("every broker responds to the health check")
                        .doesNotContain("BraidNodeDown");
                JsonNode shards = node.get("/v1/shards").json().get("shards");
                assertThat(shards.findValues("bytes")).hasSameSizeAs(shards);
                assertThat(node.get("/v1/groups").status()).isEqualTo(200);
            }

            checkViewOfOwnRecords(cluster, nodes);
            useKeys(cluster, nodes);
            deleteConditionally(cluster, nodes);

            int removed = cluster.leader("t");
            TestHttpClient left = nodes.get(removed % 3);
            try (RecordStreamFollower reader = new RecordStreamFollower(left, "/v1/topics/t/records?partition=0")) {
                awaitLong("the stream has delivered 3 records")
                        .until(() -> reader.records().size() >= 3);
                cluster.take(removed).close();
                Reply written = left.post("/v1/topics/t/records", "{'partition': 0, 'value': 2}", "if-match", "3");
                assertThat(written.status()).as(written.text()).isEqualTo(200);
                awaitLong("the stream has delivered the new record")
                        .until(() -> reader.records().size() >= 4);
                assertThat(reader.records()).hasSize(4);
            }
        }
    }

    /** Counts, tails and lag come from the leaders of the shards, whichever node receives the request. */
    private static void checkViewOfOwnRecords(TestCluster<TestNode> cluster, List<TestHttpClient> nodes)
            throws Exception {
        TestHttpClient first = nodes.get(0);
        cluster.createTopic("own.1", PARTITIONS, Map.of());
        first.post("/v1/topics", "{'name': 'view', 'viewOf': 'own.'}");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            first.post("/v1/topics/own.1/records", "{'partition': " + partition + ", 'value': 1}");
        }
        assertThat(first.post("/v1/groups/g/offsets", "{'topic': 'view', 'to': 'earliest'}")
                        .status())
                .isEqualTo(200);
        for (TestHttpClient node : nodes) {
            // The lag of a view is omitted if counting takes too long.
            awaitLong("the node reports the lag")
                    .until(() -> node.get("/v1/groups/g").json().path("lag").asInt() == PARTITIONS);
            assertThat(node.get("/v1/topics/view/groups").json().findValuesAsText("id"))
                    .containsExactly("g");
            assertThat(node.get("/v1/topics/own.1/groups").json().get("groups")).isEmpty();
            assertThat(node.get("/v1/groups/g").json().get("partitions").findValues("lag"))
                    .allMatch(lag -> lag.asInt() <= PARTITIONS);
            List<JsonNode> counts =
                    node.get("/v1/topics/view/partitions").json().findValues("records");
            assertThat(counts.stream().mapToInt(JsonNode::asInt).sum()).isEqualTo(PARTITIONS);
            assertThat(node.get("/v1/topics/view/records?from=last:" + PARTITIONS)
                            .json()
                            .get("records"))
                    .hasSize(PARTITIONS);
        }
    }
}
