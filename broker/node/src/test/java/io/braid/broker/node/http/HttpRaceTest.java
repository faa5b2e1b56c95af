package io.braid.broker.node.http;

import static io.braid.broker.node.Waits.FAST_POLL;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writers on three nodes compete for each next offset of a partition with conditional writes, while its leader is
 * killed.
 */
@Timeout(300)
class HttpRaceTest {
    private static final int OFFSETS = 60;

    /** The writer whose write was acknowledged, by offset. */
    private final Map<Integer, String> winners = new ConcurrentHashMap<>();

    @TempDir
    Path data;

    @Test
    void eachOffsetHasOneWinnerThatGetsAnAcknowledgmentOrNoResponse() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(data, 3, "admin.listener", "127.0.0.1:{gateway}", "min.insync.replicas", "2")) {
            cluster.createTopic("order", 1, Map.of());
            cluster.awaitInSync("order", 3);
            int leader = cluster.leader("order");
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                String name = "writer-" + id;
                TestHttpClient first = new TestHttpClient(cluster.gateway(id));
                TestHttpClient second = new TestHttpClient(cluster.gateway(leader % 3 + 1)); // this node is not killed
                writers.add(CompletableFuture.runAsync(() -> write(name, first, second)));
            }
            awaitLong("a third of the offsets are written")
                    .pollInterval(FAST_POLL)
                    .until(() -> winners.size() >= OFFSETS / 3);
            cluster.take(leader).kill();
            writers.forEach(CompletableFuture::join);

            JsonNode records = new TestHttpClient(cluster.gateway(leader % 3 + 1))
                    .get("/v1/topics/order/records?limit=1000")
                    .json()
                    .get("records");
            assertThat(records.size()).isGreaterThanOrEqualTo(OFFSETS);
            List<String> events = new ArrayList<>();
            for (int offset = 0; offset < records.size(); offset++) {
                assertThat(records.get(offset).get("offset").asInt()).isEqualTo(offset);
                String event = records.get(offset).get("value").asText();
                events.add(event);
                assertThat(winners.getOrDefault(offset, event))
                        .as("offset " + offset)
                        .isEqualTo(event);
            }
            assertThat(events).doesNotHaveDuplicates();
            assertThat(winners.size()).as("acknowledged writes").isGreaterThan(OFFSETS / 2);
        }
    }

    /** Writes events one at a time, each conditional on the end offset that the writer last saw. */
    private void write(String name, TestHttpClient first, TestHttpClient second) {
        TestHttpClient node = first;
        int end = 0;
        for (int number = 0; end < OFFSETS; number++) {
            String event = name + " " + number;
            try {
                Reply reply = node.post("/v1/topics/order/records", "{'value': '" + event + "'}", "if-match", "" + end);
                if (reply.status() == 200) {
                    assertThat(winners.putIfAbsent(end, event))
                            .as("offset " + end)
                            .isNull();
                    end++;
                } else if (reply.status() == 412) {
                    assertThat(reply.json().at("/error/end").asInt()).isNotEqualTo(end);
                    end = reply.json().at("/error/end").asInt();
                }
            } catch (IOException e) {
                node = second; // the node is down; the final check shows whether it wrote the event
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
