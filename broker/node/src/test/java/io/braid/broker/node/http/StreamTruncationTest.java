package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.cursor.Cursor;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers notice that an unclean election has reused their offsets, and notice nothing after a clean one. */
@Timeout(180)
class StreamTruncationTest {
    private static final String STREAM = "/v1/stream/lossy";
    private static final String RECORDS = "/v1/topics/lossy/records";
    private static final String NEXT = "stream-next-offset";

    private TestHttpClient http;

    @Test
    void readersReturnToThePointOfDivergence(@TempDir Path data) throws Exception {
        try (TestCluster<TestNode> cluster =
                        TestCluster.inThisJvm(data, 3, "stream.listener", "127.0.0.1:0", "shards.per.pool", "3");
                Admin admin = cluster.node(3).admin()) {
            Map<String, String> configs = Map.of("min.insync.replicas", "1", "key.index", "true");
            Map<Integer, List<Integer>> many = IntStream.rangeClosed(0, Cursor.NARROW_PARTITIONS)
                    .boxed()
                    .collect(Collectors.toMap(partition -> partition, partition -> List.of(1, 2)));
            admin.createTopics(List.of(
                            new NewTopic("lossy", Map.of(0, List.of(1, 2))).configs(configs),
                            new NewTopic("many", many).configs(configs)))
                    .all()
                    .get();
            cluster.awaitLatestMetadata();
            cluster.awaitInSync("lossy", 2);
            cluster.awaitInSync("many", 2);
            http = new TestHttpClient(cluster.node(3).streamAddress());
            Iterator<String> live = follow(http, "");
            append("kept");
            String keptId = lastId(readUntil(live, "kept"));
            String keptOffset = http.get(STREAM).header(NEXT);
            List<String> keptPages = nextPages();
            int first = cluster.leader("lossy");
            cluster.stop(first);
            assertThat(http.send("HEAD", STREAM, "").header(NEXT)).isEqualTo(keptOffset);
            append("lost");
            String events = readUntil(live, "lost");
            assertThat(events).doesNotContain("warnings");
            String lostId = lastId(events);
            List<String> lostPages = nextPages();
            String indexId = lastId(readUntil(follow(http, "key=k"), "lost"));
            String firstId = lastId(readUntil(follow(http, "from=latest"), "0"));
            Iterator<String> polling = follow(http, "key=k&from=key.");
            readUntil(polling, "lost");
            String lostOffset = http.get(STREAM + "?offset=now").header(NEXT);

            assertThat(http.post("/v1/topics/many/records", "{'key':'k','value':'lost'}")
                            .status())
                    .isEqualTo(200);
            String afterOnlyRecord =
                    awaitPage("/v1/topics/many/keys/k").json().get("cursor").asText();
            cluster.stop(3 - first);
            cluster.start(first);
            Waits.await("the election").ignoreExceptions().until(() -> {
                admin.electLeaders(ElectionType.UNCLEAN, null).partitions().get();
                // The election may need another attempt, so this must not wait for a leader.
                Node leader = cluster.await("lossy", any -> true).get(0).leader();
                return leader != null && leader.id() == first;
            });
            TestHttpClient winner = new TestHttpClient(cluster.node(first).adminAddress());
            Waits.await("the report of the election")
                    .until(() -> winner.get("/v1/overview").text().contains("BraidElectedWithoutLog"));
            append("replacement");
            for (String mode : List.of("false", "long-poll", "sse")) {
                assertThat(http.get(STREAM + "?live=" + mode + "&offset=" + lostOffset)
                                .status())
                        .isEqualTo(410);
            }
            append("final");

            TestHttpClient console = new TestHttpClient(cluster.node(3).adminAddress());
            for (Iterator<String> reader : List.of(
                    live,
                    polling,
                    follow(http, "key=k&lastEventId=" + indexId),
                    follow(console, "lastEventId=" + firstId),
                    follow(http, "lastEventId=" + lostId),
                    follow(http, "key=k&lastEventId=" + lostId),
                    follow(console, "lastEventId=" + lostId))) {
                assertThat(readUntil(reader, "final"))
                        .containsSubsequence("LOG_TRUNCATED", "replacement")
                        .doesNotContain("kept");
            }
            for (String page : lostPages) {
                assertThat(awaitPage(page).text())
                        .as(page)
                        .containsAnyOf("LOG_TRUNCATED", "logTruncated")
                        .contains("replacement")
                        .doesNotContain("kept");
            }
            assertThat(awaitPage("/v1/topics/many/keys/k?from=" + afterOnlyRecord)
                            .text())
                    .as("a partition that the index no longer names")
                    .contains("logTruncated");
            for (String page : keptPages) {
                assertThat(awaitPage(page).text())
                        .as(page)
                        .contains("replacement")
                        .doesNotContain("warnings", "logTruncated", "kept");
            }
            assertThat(http.get(RECORDS + "?from=" + keptId + "999").text()).contains("LOG_TRUNCATED", "kept");
            byte[] key = {'k'};
            String[] history = keptPages.get(keptPages.size() - 1).split("=", 2);
            Cursor kept = Cursor.parse(history[1], key);
            String ofLaterEpoch = new Cursor(kept.topicId(), kept.offsets(), Map.of(0, 999), kept.trail()).toText(key);
            assertThat(awaitPage(history[0] + "=" + ofLaterEpoch).text()).contains("logTruncated", "kept");
            for (String id : List.of(keptId, keptId + "&key=k", keptId.substring(0, keptId.indexOf('~')), "0:1")) {
                assertThat(readUntil(follow(http, "lastEventId=" + id), "final"))
                        .contains("replacement")
                        .doesNotContain("warnings", "kept");
            }
            assertThat(http.get(STREAM + "?offset=" + keptOffset).text()).isEqualTo("replacementfinal");
            assertThat(readUntil(follow(http, "lastEventId=" + keptId + "999"), "final"))
                    .as("an epoch that the log has never had")
                    .containsSubsequence("LOG_TRUNCATED", "kept");
        }
    }

    /** Reads to the end with each kind of paged read, and returns the requests for the next pages. */
    private List<String> nextPages() throws Exception {
        List<String> requests = new ArrayList<>();
        for (String first : List.of(
                RECORDS + "?from=earliest",
                RECORDS + "?from=latest",
                RECORDS + "?key=k&from=earliest",
                RECORDS + "?key=k&from=key.",
                "/v1/topics/lossy/keys/k?from=earliest")) {
            Reply page = awaitPage(first);
            requests.add(first.substring(0, first.lastIndexOf('=') + 1)
                    + page.json().get("cursor").asText());
        }
        return requests;
    }

    /** Retries, because a new leader may still be building its key index. */
    private Reply awaitPage(String path) {
        return Waits.await("a page of " + path).until(() -> http.get(path), reply -> reply.status() == 200);
    }

    private void append(String value) throws Exception {
        Reply reply = http.post(RECORDS, "{'key':'k','value':'" + value + "'}");
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    }

    /** Opens an event stream, which ends with the cluster. */
    private static Iterator<String> follow(TestHttpClient node, String query) throws Exception {
        return node.client()
                .send(
                        node.request(RECORDS + "?" + query, "accept", "text/event-stream")
                                .build(),
                        BodyHandlers.ofLines())
                .body()
                .iterator();
    }

    private static String readUntil(Iterator<String> lines, String value) {
        StringBuilder text = new StringBuilder();
        while (text.indexOf('"' + value + '"') < 0) {
            text.append(lines.next()).append('\n');
        }
        return text.toString();
    }

    private static String lastId(String events) {
        int start = events.lastIndexOf("id: ") + "id: ".length();
        return events.substring(start, events.indexOf('\n', start));
    }
}
