package io.braid.broker.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.access.Caller;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of the history and the latest record of a key. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KeyReadCases extends KeyCases {
    KeyReadCases(TestNode node) {
        super(node);
    }

    @BeforeAll
    void createTopics() throws Exception {
        create("errors", 2, INDEX);
        create("unindexed", 1, "");
    }

    @Test
    void openTransactionHidesItsKeyFromHistoriesAndLaterRecordsFromFilters() throws Exception {
        String topic = create("undecided", 1, INDEX);
        String version = http.post(topic + "/keys/a", "{'value': 'first'}").header("etag");
        try (var producer = openTransaction("undecided", "a", "aborted")) {
            ok(http.post(topic + "/keys/b", "{'value': 'other'}"));

            assertThat(values(topic + "/keys/b")).containsExactly("other");
            assertThat(ok(http.get(topic + "/keys/a")).path("openTransaction").asBoolean())
                    .isTrue();
            Reply filtered = http.get(topic + "/records?key=b");
            assertThat(ok(filtered).get("records")).isEmpty();
            assertThat(filtered.header("etag")).startsWith("\"1@");

            assertThat(http.post(topic + "/keys/a", "{'value': 1}", "if-match", version)
                            .status())
                    .isEqualTo(503);

            producer.abortTransaction();
        }
        Waits.await("the abort is complete")
                .until(() -> !ok(http.get(topic + "/keys/a")).has("openTransaction"));
        ok(http.post(topic + "/keys/a", "{'value': 'second'}", "if-match", version));
        assertThat(values(topic + "/keys/a")).containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void historyIsReadInBothDirectionsFromAnyStart(int partitions) throws Exception {
        String topic = create("history-" + partitions, partitions, INDEX);
        fill(topic, 15, partitions, "");
        String key = topic + "/keys/a";

        assertThat(values(key)).containsExactly("0", "3", "6", "9", "12");
        assertThat(values(allPages(key + "?limit=2", "earliest"))).containsExactly("0", "3", "6", "9", "12");
        assertThat(values(allPages(key + "?limit=2&direction=backward", "latest")))
                .containsExactly("12", "9", "6", "3", "0");
        assertThat(values(allPages(key + "?limit=1", "last:2"))).containsExactly("9", "12");
        assertThat(values(key + "?from=last:9")).hasSize(5);
        assertThat(values(key + "?from=time:" + (T0 + 6))).containsExactly("6", "9", "12");
        assertThat(values(key + "?direction=backward&from=time:" + (T0 + 6))).containsExactly("3", "0");
        assertThat(values(topic + "/keys/missing")).isEmpty();

        List<String> cursors = new ArrayList<>();
        for (String from : List.of("earliest", "latest", "last:1")) {
            cursors.add(ok(http.get(key + "?from=" + from)).get("cursor").asText());
        }
        ok(http.post(key, "{'value': 'new'}"));
        for (String cursor : cursors) {
            assertThat(values(key + "?from=" + cursor)).containsExactly("new");
        }
        assertThat(http.get(key + "b?from=" + cursors.get(0)).text()).contains("for the same key");
        assertThat(http.get(key, "accept", "text/event-stream").text()).contains("records?key=");
        assertThat(http.get("/v1/topics/errors/keys/a?from=" + cursors.get(0)).status())
                .isEqualTo(410);
    }

    @Test
    void largeValuesArriveWholeInSeveralPages() throws Exception {
        String topic = create("large", 1, INDEX);
        List<String> written =
                IntStream.range(0, 7).mapToObj(i -> i + "x".repeat(900_000)).toList();
        List<String> keys = new ArrayList<>();
        for (String value : written) {
            ok(http.post(topic + "/keys/a", "{'value': '" + value + "'}"));
            ok(http.post(topic + "/keys/" + keys.size(), "{'value': '" + value + "'}"));
            keys.add("'" + keys.size() + "'");
        }

        Reply first = http.get(topic + "/keys/a");
        assertThat(ok(first).get("end").asBoolean()).isFalse();
        assertThat(first.header("etag")).as("the version of an unread end").isEmpty();
        assertThat(values(allPages(topic + "/keys/a?as=text", "earliest")).equals(written))
                .isTrue();
        assertThat(values(allPages(topic + "/keys/a?as=text", "last:6")).equals(written.subList(1, 7)))
                .isTrue();
        JsonNode latest = ok(http.post(topic + "/latest", "{'keys': " + keys + "}"));
        assertThat(latest.get("end").asBoolean()).isFalse();
        assertThat(values(latest.findValues("record")).equals(written.subList(0, 4)))
                .isTrue();
    }

    @Test
    void pageBeyondTheFirstSmallReadHasEachRecordOnceAndTheVersion() throws Exception {
        String topic = create("continued", 1, PLACED);
        String padding = "x".repeat(1000);
        fill(topic, 600, 1, padding);
        List<String> written =
                IntStream.range(0, 200).mapToObj(i -> 3 * i + padding).toList();

        Reply forward = http.get(topic + "/keys/a");
        Reply backward = http.get(topic + "/keys/a?direction=backward");

        assertThat(values(ok(forward).get("records"))).isEqualTo(written);
        assertThat(values(ok(backward).get("records")))
                .hasSize(200)
                .startsWith(written.get(199))
                .endsWith(written.get(0));
        assertThat(forward.header("etag")).isNotEmpty().isEqualTo(backward.header("etag"));
    }

    @Test
    void readerOverItsQuotaGetsTheRecordsThatItWasChargedFor() throws Exception {
        String topic = create("limited", 1, INDEX);
        fill(topic, 300, 1, "-".repeat(1000));
        String quota =
                "{'entity': {'client-id': '" + Caller.HTTP_CLIENT_ID + "'}, 'limits': {'consumer_byte_rate': %s}}";
        for (String path : List.of("/keys/a", "/records?key=a")) {
            assertThat(http.send("PATCH", "/v1/quotas", quota.formatted(5_000)).status())
                    .isEqualTo(204);
            try {
                JsonNode page = Waits.await("the quota allows a read")
                        .until(() -> http.get(topic + path), reply -> reply.status() != 429)
                        .json();
                assertThat(page.get("records")).as(path + page).isNotEmpty();
                assertThat(page.get("end").asBoolean()).isFalse();
            } finally {
                assertThat(http.send("PATCH", "/v1/quotas", quota.formatted("null"))
                                .status())
                        .isEqualTo(204);
            }
        }
    }

    @Test
    void anyBytesCanBeAKey() throws Exception {
        String topic = create("bytes", 4, PLACED);
        List<byte[]> keys = new ArrayList<>();
        for (String text : List.of("", "/", "..", "a+b c*", "🌻", "k".repeat(20_000))) {
            keys.add(text.getBytes(UTF_8));
        }
        keys.add(new byte[] {0, -1, '%'});
        List<String> inJson = new ArrayList<>();
        for (byte[] key : keys) {
            String json = "{'base64': '" + Base64.getEncoder().encodeToString(key) + "'}";
            String value = "v" + inJson.size();
            inJson.add(json);
            ok(http.post(topic + "/keys", "{'key': " + json + ", 'value': '" + value + "'}", "if-none-match", "*"));

            assertThat(values(ok(http.post(topic + "/history", "{'key': " + json + "}"))
                            .get("records")))
                    .containsExactly(value);
            if (key.length > 0 && key.length < 100) {
                assertThat(values(topic + "/keys/"
                                + HexFormat.of().withPrefix("%").formatHex(key)))
                        .containsExactly(value);
            }
        }
        inJson.add("'missing'");

        JsonNode latest = ok(http.post(topic + "/latest", "{'keys': " + inJson + "}"));

        assertThat(latest.findValuesAsText("value")).containsExactly("v0", "v1", "v2", "v3", "v4", "v5", "v6");
        assertThat(latest.at("/keys/7/key").asText()).isEqualTo("missing");
        assertThat(latest.at("/keys/7/record").isNull()).isTrue();
        assertThat(latest.findValues("version")).hasSize(8);
        assertThat(latest.get("end").asBoolean()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            unindexed/keys/a                            |                                |   | 400 | key.index
            unindexed/keys/a                            | {'value': 1}                   | * | 400 | key.index=false
            errors/keys/a                               | {'value': 1}                   | * | 400 | no key.partitioner
            missing/keys/a                              |                                |   | 404 | missing does not exist
            missing/keys/a                              | {'value': 1}                   |   | 404 | missing does not exist
            errors/keys/a/b                             |                                |   | 404 | as %2F
            errors/keys/a?from=17                       |                                |   | 400 | from=17
            errors/keys/a?from=last:0                   |                                |   | 400 | from=last:0
            errors/keys/a?from=time:soon                |                                |   | 400 | soon
            errors/keys/a?direction=up                  |                                |   | 400 | direction=up
            errors/keys/a?direction=backward&from=last:2|                                |   | 400 | from=last:2
            errors/keys/a?limit=0                       |                                |   | 400 | limit=0
            errors/keys/a                               | {'key': 'b', 'value': 1}       |   | 400 | record 0 has another key
            errors/keys                                 | {'value': 1}                   |   | 400 | key is missing
            errors/history                              | {'key': null}                  |   | 400 | key is null
            errors/history                              | {'keys': ['a']}                |   | 400 | unknown field keys
            errors/latest                               | {'keys': []}                   |   | 400 | 1 to 1000
            errors/latest                               | {'keys': ['a', {'base64': '?'}]} | | 400 | keys[1] is not valid base64
            """)
    void badInputIsExplained(String path, String body, String ifMatch, int status, String cause) throws Exception {
        String[] headers = ifMatch == null ? new String[0] : new String[] {"if-match", ifMatch};

        Reply reply = body == null ? http.get("/v1/topics/" + path) : http.post("/v1/topics/" + path, body, headers);

        assertThat(reply.status()).as(reply.text()).isEqualTo(status);
        assertThat(reply.text()).contains(cause);
    }

    @Test
    void keyInSeveralPartitionsIsReadOnlyOnceAnOrderIsChosen() throws Exception {
        String topic = create("unordered", 4, BARE);
        ok(http.post(
                topic + "/records", "{'key': 'a', 'value': 'placed', 'partition': 0, 'timestamp': " + (T0 + 1) + "}"));
        assertThat(values(topic + "/keys/a")).containsExactly("placed");
        ok(http.post(topic + "/records", "{'key': 'a', 'value': 'paid', 'partition': 1, 'timestamp': " + T0 + "}"));

        for (Reply reply : List.of(
                http.get(topic + "/keys/a?limit=1"),
                http.get(topic + "/keys/a?from=last:1"),
                http.post(topic + "/latest", "{'keys': ['a']}"))) {
            assertThat(reply.status()).as(reply.text()).isEqualTo(409);
            assertThat(reply.text()).contains("KEY_ORDER_UNKNOWN", "key.partitioner");
        }
        assertThat(values(topic + "/records?key=a")).hasSize(2);
        alter(topic, "{'settings': {'key.partitioner': 'none'}}");
        assertThat(values(topic + "/keys/a")).containsExactly("paid", "placed");
    }

    @Test
    void prefixOfAListingCanHaveAnyBytes() throws Exception {
        String keys = create("binary-prefix", 1, INDEX) + "/keys";
        for (String key : List.of("%FF%00", "%FF%01", "%FE", "%C3%BF")) {
            ok(http.post(keys + "/" + key, "{'value': 1}"));
        }

        assertThat(ok(http.get(keys + "?prefix=%FF")).findValuesAsText("base64"))
                .containsExactly("/wA=", "/wE=");
        for (String prefix : List.of("%C3", "%C3%BF")) {
            assertThat(ok(http.get(keys + "?prefix=" + prefix)).findValuesAsText("key"))
                    .containsExactly("ÿ");
        }
        assertThat(http.get("/v1/topics?prefix=%FF").status()).isEqualTo(400);
    }
}
