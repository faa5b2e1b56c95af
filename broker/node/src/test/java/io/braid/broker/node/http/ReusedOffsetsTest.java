package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A partition's ETag identifies its records, whichever replica leads. */
@Timeout(240)
class ReusedOffsetsTest {
    private static final String TOPIC = "/v1/topics/order";
    private static final String RECORDS = TOPIC + "/records";

    private TestHttpClient http;

    @Test
    void etagSurvivesElectionsUnlessOtherRecordsHaveItsOffsets(@TempDir Path data) throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "3");
                Admin admin = cluster.node(3).admin()) {
            admin.createTopics(List.of(new NewTopic("order", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            cluster.awaitLatestMetadata();
            cluster.awaitInSync("order", 2);
            http = new TestHttpClient(cluster.node(3).adminAddress());
            String placed = append("placed", "\"0\"");
            int first = cluster.leader("order");

            cluster.stop(first);
            for (String from : List.of("earliest", "latest")) {
                assertThat(awaitRead(from).header("etag")).isEqualTo(placed);
            }
            String paid = append("paid", placed);

            replaceLeader(cluster, admin, first);
            String canceled = append("canceled", placed);
            assertOnlyMatch(canceled, paid);

            // Now the log has a record of an earlier epoch than the outdated tag.
            replaceLeader(cluster, admin, 3 - first);
            assertOnlyMatch(paid, canceled);
            assertThat(http.post(RECORDS, "{'value':'packed'}", "if-none-match", canceled)
                            .status())
                    .isEqualTo(200);
            String withoutEpoch = append("sent", "\"3\"").replaceAll("~.*", "\"");
            assertThat(http.send("DELETE", TOPIC, "", "if-match", append("received", withoutEpoch))
                            .status())
                    .isEqualTo(204);
        }
    }

    private void assertOnlyMatch(String current, String outdated) throws Exception {
        assertThat(List.of(current, outdated)).allMatch(tag -> tag.startsWith("\"2@"));
        for (Reply rejected : List.of(
                http.post(RECORDS, "{'value':'wrong'}", "if-match", outdated),
                http.post(RECORDS, "{'value':'wrong'}", "if-none-match", current))) {
            assertThat(rejected.status()).as(rejected.text()).isEqualTo(412);
            assertThat(rejected.header("etag")).isEqualTo(current);
        }
        assertThat(http.send("DELETE", TOPIC, "", "if-match", outdated).status())
                .isEqualTo(412);
        assertThat(http.send("DELETE", RECORDS + "?before=latest", "", "if-match", outdated)
                        .status())
                .isEqualTo(412);
        assertThat(http.get(RECORDS + "?from=earliest", "if-none-match", outdated)
                        .status())
                .isEqualTo(200);
        assertThat(http.get(RECORDS + "?from=earliest", "if-none-match", current)
                        .status())
                .isEqualTo(304);
    }

    private void replaceLeader(TestCluster<TestNode> cluster, Admin admin, int next) throws Exception {
        cluster.stop(3 - next);
        cluster.start(next);
        Waits.await("the unclean election").ignoreExceptions().until(() -> {
            admin.electLeaders(ElectionType.UNCLEAN, null).partitions().get();
            Node leader = cluster.await("order", any -> true).get(0).leader();
            return leader != null && leader.id() == next;
        });
        cluster.awaitLatestMetadata();
        awaitRead("earliest");
    }

    private Reply awaitRead(String from) {
        return Waits.await("a read").until(() -> http.get(RECORDS + "?from=" + from), reply -> reply.status() == 200);
    }

    private String append(String value, String etag) throws Exception {
        Reply reply = http.post(RECORDS, "{'value':'" + value + "'}", "if-match", etag);
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return reply.header("etag");
    }
}
