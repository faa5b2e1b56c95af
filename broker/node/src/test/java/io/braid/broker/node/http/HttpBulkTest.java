package io.braid.broker.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.tls.TestStores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages, streams and jobs from large batches, and writes and responses in bulk formats. */
@Timeout(180)
class HttpBulkTest {
    private static final String LINES = "application/x-ndjson";
    private static final ObjectMapper JSON = new ObjectMapper();

    private static TestNode node;
    private static TestHttpClient http;
    private static TestHttpClient overHttp2;
    private static int topics;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        TestStores stores = new TestStores(data);
        node = TestNode.start(
                data.resolve("node"),
                "stream.listener",
                "127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,STREAM:SSL",
                "listener.name.stream.ssl.keystore.type",
                "PEM",
                "listener.name.stream.ssl.keystore.location",
                stores.pem("node").toString());
        overHttp2 = new TestHttpClient(
                "https",
                node.streamAddress(),
                HttpClient.newBuilder()
                        .sslContext(TestStores.trusting(stores.authority()))
                        .build());
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static JsonNode json(Reply reply) {
        assertThat(reply.status()).as(reply.text()).isBetween(200, 202);
        return reply.json();
    }

    private static String create(int partitions) throws Exception {
        String topic = "t" + topics++;
        json(http.post("/v1/topics", "{'name': '" + topic + "', 'partitions': " + partitions + "}"));
        return topic;
    }

    private static String path(String topic) {
        return "/v1/topics/" + topic + "/records";
    }

    /** Writes large batches. Record N has the key kN, and is the Nth by timestamp. */
    private static String load(int partitions, int records, String codec) throws Exception {
        String topic = create(partitions);
        long startMs = System.currentTimeMillis() - records;
        try (var producer = node.producer("compression.type", codec, "batch.size", "300000", "linger.ms", "60000")) {
            for (int i = 0; i < records; i++) {
                var unused = producer.send(new ProducerRecord<>(
                        topic,
                        i % partitions,
                        startMs + i,
                        ("k" + i).getBytes(UTF_8),
                        ("v" + i).repeat(20).getBytes(UTF_8)));
            }
        }
        return topic;
    }

    private static List<String> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "k" + i).toList();
    }

    private static JsonNode after(String topic, JsonNode page) throws Exception {
        return json(http.get(path(topic) + "?from=" + page.get("cursor").asText()));
    }

    /** Returns a page after which the node has read ahead. */
    private static JsonNode secondPage(String topic) throws Exception {
        return after(topic, json(http.get(path(topic))));
    }

    private static List<JsonNode> pagesAfter(String topic, JsonNode first) throws Exception {
        List<JsonNode> pages = new ArrayList<>();
        for (JsonNode page = first; !page.get("end").asBoolean(); pages.add(page)) {
            page = after(topic, page);
        }
        return pages;
    }

    private static List<String> keysIn(List<JsonNode> pages) {
        return pages.stream()
                .flatMap(page -> page.findValuesAsText("key").stream())
                .toList();
    }

    // ---- pages

    @ParameterizedTest
    @CsvSource({"1,none", "3,zstd", "40,gzip"})
    void pagesHaveEveryRecordInOrderAndRarelyFetchABatchAgain(int partitions, String codec) throws Exception {
        String topic = load(partitions, 6000, codec);
        long storedBytes =
                json(http.get(path(topic) + "?key=none")).get("scannedBytes").asLong();
        Random random = new Random(partitions);
        List<JsonNode> pages = new ArrayList<>();

        for (String from = "earliest";
                pages.isEmpty() || !pages.get(pages.size() - 1).get("end").asBoolean(); ) {
            String page = path(topic) + "?from=" + from + "&limit=" + (1 + random.nextInt(100));
            pages.add(json(http.get(page)));
            JsonNode last = pages.get(pages.size() - 1);
            from = last.get("cursor").asText();
            if (pages.size() == 70) { // The first request has used up the kept records.
                JsonNode repeated = json(http.get(page));
                Stream.of("records", "next", "cursor", "start", "end")
                        .forEach(field -> assertThat(repeated.get(field)).isEqualTo(last.get(field)));
            }
        }

        assertThat(keysIn(pages)).isEqualTo(keys(0, 6000));
        assertThat(pages.stream()
                        .mapToLong(page -> page.get("scannedBytes").asLong())
                        .sum())
                .isLessThan(10 * storedBytes);
    }

    @Test
    void nextPageOmitsDeletedRecords() throws Exception {
        String topic = load(1, 1000, "none");
        JsonNode page = secondPage(topic);

        json(http.send("DELETE", path(topic) + "?partition=0&before=250", ""));

        JsonNode next = after(topic, page);
        assertThat(next.findValuesAsText("key")).isEqualTo(keys(250, 350));
        assertThat(next.findValuesAsText("code")).containsExactly("RECORDS_DELETED");
    }

    @Test
    void nextPageOmitsErasedRecords() throws Exception {
        String topic = load(2, 1000, "none");
        JsonNode page = secondPage(topic);

        json(http.post("/v1/erasures", "{'topic': '" + topic + "', 'keys': ['k250']}"));

        assertThat(keysIn(pagesAfter(topic, page))).hasSize(799).doesNotContain("k250");
    }

    @Test
    void laterPagesHaveNewRecordsAndTheirOwnParameters() throws Exception {
        String topic = load(2, 1000, "none");
        JsonNode page = secondPage(topic);
        String next = path(topic) + "?from=" + page.get("cursor").asText();

        json(http.post(path(topic), "{'key': 'k1000', 'value': 1}"));

        assertThat(json(http.get(next + "&key=k7")).get("records")).isEmpty();
        assertThat(json(http.get(next + "&maxValue=1")).findValuesAsText("key")).containsOnly("k");
        assertThat(keysIn(pagesAfter(topic, page))).isEqualTo(keys(200, 1001));
    }

    // ---- streams

    private record Event(String id, String key) {}

    private static List<Event> follow(String topic, String lastId, int count) throws Exception {
        List<Event> events = new ArrayList<>();
        var request = http.request(
                path(topic), "accept", "text/event-stream", "last-event-id", lastId, "accept-encoding", "gzip");
        try (Stream<String> body =
                http.client().send(request.build(), BodyHandlers.ofLines()).body()) {
            String id = "";
            for (Iterator<String> lines = body.iterator(); events.size() < count; ) {
                String line = lines.next();
                if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.equals("event: record")) {
                    events.add(new Event(
                            id,
                            JSON.readTree(lines.next().substring(6)).get("key").asText()));
                }
            }
        }
        return events;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 200})
    void streamResumesAfterAnyEventWithoutGapsOrDuplicates(int partitions) throws Exception {
        String topic = load(partitions, 6000, "none");
        Random random = new Random(partitions);
        List<Event> events = new ArrayList<>();

        for (String id = "";
                events.size() < 6000;
                id = events.get(events.size() - 1).id()) {
            events.addAll(follow(topic, id, Math.min(6000 - events.size(), 1 + random.nextInt(1500))));
        }

        assertThat(events.stream().map(Event::key).sorted())
                .isEqualTo(keys(0, 6000).stream().sorted().toList());
        assertThat(events).allMatch(event -> event.id().length() < 150);
    }

    @Test
    void longIdsStillResumeAWideRead() throws Exception {
        String topic = load(40, 400, "none");
        String topicId = json(http.get("/v1/topics/" + topic)).get("id").asText();
        String id = IntStream.range(0, 40).mapToObj(p -> p + ":9").collect(Collectors.joining(",")) + "@" + topicId
                + IntStream.range(0, 40).mapToObj(p -> p + ":0").collect(Collectors.joining(",", "~", ""));

        assertThat(follow(topic, id, 40)).map(Event::key).containsExactlyInAnyOrderElementsOf(keys(360, 400));
        assertThat(json(http.get(path(topic) + "?from=" + id)).findValuesAsText("key"))
                .isEqualTo(keys(360, 400));
    }

    // ---- jobs

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void singleJobsFromLargeBatchesOmitErasedRecords(String codec) throws Exception {
        String topic = load(1, 2000, codec);
        String queue = "/v1/queues/" + topic;
        List<String> keys = new ArrayList<>();

        while (keys.size() < 40) {
            JsonNode jobs = json(http.post(queue + "/receive", "{'topic': '" + topic + "', 'waitMs': 20000}"));
            for (JsonNode job : jobs.get("records")) {
                keys.add(job.get("key").asText());
                json(http.post(queue + "/acknowledge", "{'receipts': [" + job.get("receipt") + "]}"));
                if (keys.size() == 20) {
                    json(http.post("/v1/erasures", "{'topic': '" + topic + "', 'keys': ['k20']}"));
                }
            }
        }

        assertThat(keys)
                .isEqualTo(
                        keys(0, 41).stream().filter(key -> !key.equals("k20")).toList());
    }

    // ---- bulk formats

    private static byte[] gzip(byte[] data) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(data);
        }
        return bytes.toByteArray();
    }

    private static Reply post(TestHttpClient client, String path, byte[] body, String... headers) throws Exception {
        var request = client.request(path, headers).POST(BodyPublishers.ofByteArray(body));
        HttpResponse<String> response = client.client().send(request.build(), BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.headers(), response.body());
    }

    @Test
    void oversizedLineRejectsTheEntireRequest() throws Exception {
        String topic = create(2);
        String lines =
                "{\"partition\": 0, \"value\": \"a\"}\n{\"partition\": 1, \"value\": \"" + "x".repeat(2 << 20) + "\"}";

        Reply reply = post(http, path(topic), lines.getBytes(UTF_8), "content-type", LINES);

        assertThat(json(http.get(path(topic))).get("records")).isEmpty();
        assertThat(reply.status()).isEqualTo(413);
        assertThat(reply.text()).contains("MESSAGE_TOO_LARGE", "record 1 of the request");
    }

    @Test
    void requestIsSplitIntoBatchesThatTheTopicAccepts() throws Exception {
        json(http.post("/v1/topics", "{'name': 'small', 'partitions': 2, 'settings': {'max.message.bytes': 1000}}"));
        String lines = "{\"partition\": 0, \"value\": \"a\"}\n"
                + ("{\"partition\": 1, \"value\": \"" + "x".repeat(100) + "\"}\n").repeat(30);

        json(post(http, path("small"), lines.getBytes(UTF_8), "content-type", LINES));

        assertThat(json(http.get(path("small"))).get("records")).hasSize(31);
    }

    @Test
    void linesAsEditorsSaveThemGiveTheSameRecordsAsAnArray() throws Exception {
        String now = Long.toString(System.currentTimeMillis());
        List<String> lines = Stream.of(
                        "{\"key\": \"😀\", \"value\": {\"a\": [1.50, \"ä \\\" \\\\\"]}, \"timestamp\": TIME}",
                        "{\"value\": {\"b\": {}}, \"headers\": {\"h\": \"x\"}, \"timestamp\": TIME}")
                .map(line -> line.replace("TIME", now))
                .toList();
        String expected = create(1);
        json(post(
                http,
                path(expected),
                ("{\"records\": " + lines + "}").getBytes(UTF_8),
                "content-type",
                "application/json"));

        for (String file : List.of(
                String.join("\n", lines),
                String.join("\n", lines) + "\n",
                "\uFEFF" + String.join("\r\n", lines) + "\r\n",
                "\uFEFF\r\n" + String.join("\r\n \t\r\n\n", lines) + "\n\n")) {
            for (String coding : List.of("identity", "gzip")) {
                String topic = create(1);
                byte[] body = coding.equals("gzip") ? gzip(file.getBytes(UTF_8)) : file.getBytes(UTF_8);

                json(post(
                        http,
                        path(topic),
                        body,
                        "content-type",
                        LINES + "; charset=utf-8",
                        "content-encoding",
                        coding));

                assertThat(json(http.get(path(topic) + "?as=base64")).get("records"))
                        .isEqualTo(json(http.get(path(expected) + "?as=base64")).get("records"));
            }
        }
    }

    @Test
    void invalidLineIsNamedAndNothingIsWritten() throws Exception {
        String topic = create(1);
        String valid = "{\"value\": 1}\r\n";
        Map<String, String> problems = Map.of(
                "{\"key\": 1}", "value is missing",
                "{\"value\": 1, \"vlaue\": 2}", "unknown field vlaue",
                "{\"value\": 1", "not valid JSON",
                "{\"value\": \"open", "not valid JSON",
                "[1]", "must be a JSON object",
                "oops", "not valid JSON",
                "{\"value\": \"ä\"}", "not valid UTF-8");

        for (Map.Entry<String, String> problem : problems.entrySet()) {
            byte[] body = (valid + "\r\n" + problem.getKey() + "\r\n" + valid).getBytes(ISO_8859_1);
            Reply reply = post(http, path(topic), body, "content-type", LINES);
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.json().at("/error/message").asText())
                    .startsWith("line 3: ")
                    .contains(problem.getValue());
        }
        assertThat(http.post(path(topic), valid.repeat(10_001), "content-type", LINES)
                        .text())
                .contains("line 10001: the body has more than 10000 records");
        assertThat(http.post(path(topic), "\n", "content-type", LINES).text()).contains("has no records");
        assertThat(http.post("/v1/topics", valid, "content-type", LINES).status())
                .isEqualTo(415);
        assertThat(json(http.get(path(topic))).get("records")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gzipWorksInBothDirections(boolean http2) throws Exception {
        TestHttpClient client = http2 ? overHttp2 : http;
        String path = path(create(1));
        String[] compressed = {"content-type", LINES, "content-encoding", "gzip"};

        json(post(client, path, gzip("{\"value\": 1}\n".repeat(100).getBytes(UTF_8)), compressed));
        Reply bomb = post(client, path, gzip(new byte[4 * HttpLimits.MAX_BODY_BYTES]), compressed);
        Reply plain = client.get(path);
        var response = client.client()
                .send(client.request(path, "accept-encoding", "gzip").build(), BodyHandlers.ofByteArray());
        Reply head = client.send("HEAD", path, "", "accept-encoding", "gzip");

        assertThat(bomb.status()).isEqualTo(413);
        assertThat(bomb.text()).contains("after decompression");
        assertThat(response.version()).isEqualTo(http2 ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1);
        assertThat(plain.header("content-encoding")).isEmpty();
        assertThat(new GZIPInputStream(new ByteArrayInputStream(response.body())))
                .hasContent(plain.text());
        assertThat(response.headers().firstValue("etag")).contains(plain.header("etag"));
        assertThat(head.header("content-encoding")).isEqualTo("gzip");
        assertThat(head.header("vary")).contains("accept-encoding");
        assertThat(head.header("content-length")).isEqualTo(Integer.toString(response.body().length));
        assertThat(client.get(path, "accept-encoding", "gzip", "if-none-match", plain.header("etag"))
                        .status())
                .isEqualTo(304);
    }
}
