package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.HttpCalls.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writers at three nodes want each next place of an order for themselves, and the node that leads it is killed. */
@Timeout(300)
@Tag("cluster")
class HttpRaceTest {
    private static final int PLACES = 60;

    /** What writers were told: who has a place, by offset. */
    private final Map<Integer, String> winners = new ConcurrentHashMap<>();

    @TempDir
    Path data;

    @Test
    void eachPlaceHasOneWinnerWhoIsToldSoOrGotNoAnswer() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(data, 3, "admin.listener", "127.0.0.1:{gateway}", "min.insync.replicas", "2")) {
            cluster.createTopic("order", 1, Map.of());
            cluster.awaitInSync("order", 3);
            int leader = cluster.leader("order");
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                String name = "writer-" + id;
                HttpCalls first = new HttpCalls(cluster.gateway(id));
                HttpCalls second = new HttpCalls(cluster.gateway(leader % 3 + 1)); // which stays
                writers.add(CompletableFuture.runAsync(() -> write(name, first, second)));
            }
            while (winners.size() < PLACES / 3) {
                Thread.sleep(5);
            }
            cluster.take(leader).kill();
            writers.forEach(CompletableFuture::join);

            JsonNode records = new HttpCalls(cluster.gateway(leader % 3 + 1))
                    .get("/v1/topics/order/records?limit=1000")
                    .json()
                    .get("records");
            assertThat(records.size()).isGreaterThanOrEqualTo(PLACES);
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
            assertThat(winners.size()).as("told, but for a few").isGreaterThan(PLACES / 2);
        }
    }

    /** Writes one event after the other, each where the writer believes that the order ends. */
    private void write(String name, HttpCalls first, HttpCalls second) {
        HttpCalls node = first;
        int end = 0;
        for (int number = 0; end < PLACES; number++) {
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
                node = second; // the node is gone; whether it has written the event shows in the end
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
