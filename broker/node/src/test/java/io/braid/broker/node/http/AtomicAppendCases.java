package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.writer.AppendKeysHandler;
import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.protocol.keys.AppendKeysRequest;
import io.braid.protocol.keys.AppendKeysResponse;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyRequirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Appends to several keys, and {@code Idempotency-Key}. With four partitions, the keys a, c and d have different ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AtomicAppendCases extends KeyCases {
    private static final String ID = "idempotency-key";

    /** Keeps the ids of different tests apart, because they share a node. */
    private int test;

    AtomicAppendCases(TestNode node) {
        super(node);
    }

    @BeforeEach
    void nextTest() {
        test++;
    }

    private String id(String name) {
        return name + "-" + test;
    }

    private String topic(String name, int partitions) throws Exception {
        create(name + partitions, partitions, PLACED);
        return name + partitions;
    }

    private static String item(String topic, String key, String condition, Object... values) {
        List<String> records =
                Stream.of(values).map(value -> "{'value': " + value + "}").toList();
        return "{'records': " + records + ", 'topic': '" + topic + "', 'key': '" + key + "'"
                + (condition.isEmpty() ? "" : ", ") + condition + "}";
    }

    private Reply append(String... items) throws Exception {
        return http.post("/v1/append", "{'appends': " + List.of(items) + "}");
    }

    private Reply command(String id, String... items) throws Exception {
        return http.post("/v1/append", "{'appends': " + List.of(items) + "}", ID, id(id));
    }

    private JsonNode load(String topic, String key) throws Exception {
        return ok(http.get("/v1/topics/" + topic + "/keys/" + key));
    }

    private List<String> history(String topic, String key) throws Exception {
        return values(load(topic, key).get("records"));
    }

    private String current(String topic, String key) throws Exception {
        return "'ifVersion': " + load(topic, key).get("version");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void storesAllKeysOrNone(int partitions) throws Exception {
        String t = topic("all", partitions);
        String absent = current(t, "a");

        JsonNode written = ok(append(
                        item(t, "a", absent, 1, 2), item(t, "c", "'ifExists': false", 3), item(t, "d", "", 4)))
                .get("appends");

        assertThat(new HashSet<>(written.findValuesAsText("partition"))).hasSize(Math.min(3, partitions));
        for (JsonNode one : written) {
            JsonNode loaded = load(t, one.get("key").asText());
            assertThat(one.get("version")).isEqualTo(loaded.get("version"));
            assertThat(loaded.findValues("offset")).last().isEqualTo(one.get("offset"));
        }
        Reply rejected =
                append(item(t, "d", current(t, "d"), 5), item(t, "a", absent, 6), item(t, "c", "'ifExists': false", 7));
        assertThat(rejected.status()).as(rejected.text()).isEqualTo(412);
        assertThat(rejected.json().at("/error/keys").findValuesAsText("key")).containsExactly("a", "c");
        assertThat(rejected.json().at("/error/keys/0/version")).isEqualTo(written.at("/0/version"));
        assertThat(history(t, "d")).containsExactly("4");
        ok(append(item(t, "d", current(t, "d"), 8), item(t, "a", "'ifExists': true", 9)));
        assertThat(history(t, "a")).containsExactly("1", "2", "9");
    }

    @Test
    void spansTopicsWithAndWithoutAnIndex() throws Exception {
        String t = topic("spanned", 1);
        String outbox = create("outbox", 3, "");

        ok(append(item(t, "a", "'ifExists': false", 1), item("outbox", "a", "", 2)));

        assertThat(append(item(t, "a", "'ifExists': false", 3), item("outbox", "a", "", 4))
                        .status())
                .isEqualTo(412);
        assertThat(values(outbox + "/records")).containsExactly("2");
        assertThat(append(item("outbox", "a", "'ifExists': true", 4)).text()).contains("key.index=true");
        Waits.await("no transactional id remains")
                .untilAsserted(
                        () -> assertThat(http.get("/v1/transactions").text()).doesNotContain("__append"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void checksKeysThatAreOnlyRead(int partitions) throws Exception {
        String t = topic("read", partitions);
        String absent = current(t, "c");
        assertThat(append(item(t, "a", "", 1), item(t, "c", "'ifExists': true")).status())
                .isEqualTo(412);

        JsonNode written = ok(append(item(t, "a", "", 2), item(t, "c", absent)));
        ok(append(item(t, "c", "", 3)));

        assertThat(written.at("/appends/1").has("offset")).isFalse();
        assertThat(append(item(t, "a", "", 4), item(t, "c", absent))
                        .json()
                        .at("/error/keys/0/index")
                        .asInt())
                .isEqualTo(1);
        assertThat(append(item(t, "c", absent)).status()).isEqualTo(412);
        ok(append(item(t, "a", current(t, "a")), item(t, "c", "'ifExists': true")));
        assertThat(history(t, "a")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void ofTwoAppendsThatReadEachOthersKeyExactlyOneSucceeds(int partitions) throws Exception {
        String t = topic("skew", partitions);
        for (int round = 0; round < 15; round++) {
            String a = current(t, "a");
            String c = current(t, "c");

            List<Reply> replies = concurrently(
                    () -> append(item(t, "a", a, 1), item(t, "c", c)),
                    () -> append(item(t, "c", c, 1), item(t, "a", a)));

            assertThat(replies).extracting(Reply::status).containsExactlyInAnyOrder(200, 412);
        }
    }

    @Test
    void crossingAppendsReachAllKeysInOneOrder() throws Exception {
        String t = topic("crossing", 4);
        for (int round = 0; round < 15; round++) {
            int n = 2 * round;
            concurrently(
                            () -> append(item(t, "a", "", n), item(t, "c", "", n)),
                            () -> append(item(t, "c", "", n + 1), item(t, "a", "", n + 1)))
                    .forEach(KeyCases::ok);
        }

        assertThat(history(t, "a")).hasSize(30).isEqualTo(history(t, "c"));
    }

    private static List<Reply> concurrently(Callable<Reply> one, Callable<Reply> other) throws Exception {
        FutureTask<Reply> first = new FutureTask<>(one);
        new Thread(first).start();
        Reply second = other.call();
        return List.of(first.get(), second);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void retryReturnsTheOriginalResult(int partitions) throws Exception {
        String t = topic("retried", partitions);
        String[] items = {item(t, "a", "'ifExists': false", 1, 2), item(t, "c", "'ifExists': false", 3)};
        JsonNode first = ok(command("one", items));
        ok(command("two", item(t, "a", "", 4), item(t, "c", "", 5)));

        JsonNode retry = ok(command("one", items));
        JsonNode reloaded = ok(command("one", item(t, "a", current(t, "a"), 1, 2), item(t, "c", "", 3)));

        assertThat(first.has("duplicate")).isFalse();
        for (JsonNode again : List.of(retry, reloaded)) {
            assertThat(again.get("appends")).isEqualTo(first.get("appends"));
            assertThat(again.get("duplicate").asBoolean()).isTrue();
        }
        for (Reply other : List.of(
                command("one", items[0], item(t, "c", "", 9)),
                command("one", items[0]),
                command("one", items[0], item(t, "d", "", 3)))) {
            assertThat(other.status()).as(other.text()).isEqualTo(422);
            assertThat(other.error()).isEqualTo("IDEMPOTENCY_KEY_REUSED");
        }
        assertThat(history(t, "a")).containsExactly("1", "2", "4");
        assertThat(history(t, "d")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void rejectedAppendLeavesItsIdUnused(int partitions) throws Exception {
        String t = topic("unused", partitions);
        assertThat(command("one", item(t, "a", "", 1), item(t, "c", "'ifExists': true", 2))
                        .status())
                .isEqualTo(412);

        assertThat(ok(command("one", item(t, "a", "", 3), item(t, "c", "", 4))).has("duplicate"))
                .isFalse();

        assertThat(history(t, "a")).containsExactly("3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void concurrentRequestsWithOneIdAreStoredOnce(int partitions) throws Exception {
        String t = topic("twins", partitions);
        for (int round = 0; round < 10; round++) {
            String id = "id-" + round;
            Callable<Reply> request = () -> command(id, item(t, "a", "", 1), item(t, "c", "", 1));

            List<Reply> replies = concurrently(request, request);

            assertThat(ok(replies.get(0)).get("appends"))
                    .isEqualTo(ok(replies.get(1)).get("appends"));
        }
        assertThat(history(t, "a")).hasSize(10);
        assertThat(history(t, "c")).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTime", "LogAppendTime"})
    void appendToOneKeyHonorsItsId(String timestamps) throws Exception {
        String key = create("single" + timestamps, 4, PLACED + ", 'message.timestamp.type': '" + timestamps + "'")
                + "/keys/a";
        String body = "{'records': [{'value': 1}, {'value': 2}]}";
        Reply first = http.post(key, body, ID, id("one"), "if-none-match", "*");
        assertThat(first.header("etag")).isEqualTo(http.get(key).header("etag"));
        ok(http.post(key, "{'value': 3}", ID, id("two"), "if-match", first.header("etag")));

        for (Reply retry : List.of(
                http.post(key, body, ID, id("one"), "if-none-match", "*"),
                http.post(key, body, ID, id("one"), "if-match", "W/\"weak\""),
                http.post(key, body, ID, id("one")))) {
            assertThat(ok(retry).get("records")).isEqualTo(ok(first).get("records"));
            assertThat(retry.json().get("duplicate").asBoolean()).isTrue();
            assertThat(retry.header("etag")).isEqualTo(first.header("etag"));
        }
        assertThat(http.post(key, "{'value': 4}", ID, id("one")).status()).isEqualTo(422);
        assertThat(http.post(key, "{'value': 4}", ID, id("three"), "if-none-match", "*")
                        .status())
                .isEqualTo(412);
        assertThat(values(key)).containsExactly("1", "2", "3");
    }

    @Test
    void retryIsRecognizedAfterPartitionsWereAdded() throws Exception {
        String t = topic("grown", 1);
        String[] items = {item(t, "c", current(t, "c"), 1), item(t, "d", "", 2)};
        JsonNode first = ok(command("one", items));
        for (String change : List.of(
                "'settings': {'key.partitioner': null}",
                "'partitions': 4",
                "'settings': {'key.partitioner': 'murmur2'}")) {
            alter("/v1/topics/" + t, "{" + change + "}");
        }

        for (Reply retry : List.of(command("one", items), command("one", item(t, "c", current(t, "c"), 1), items[1]))) {
            assertThat(ok(retry).get("duplicate").asBoolean()).isTrue();
            assertThat(retry.json().findValues("offset")).isEqualTo(first.findValues("offset"));
        }
        assertThat(command("one", item(t, "c", "", 9)).status()).isEqualTo(422);
        assertThat(command("two", items).status()).isEqualTo(412);
        assertThat(command("two", item(t, "c", "'ifExists': false", 3), items[1])
                        .status())
                .isEqualTo(412);
        ok(command("two", item(t, "c", "'ifExists': true", 3), item(t, "d", current(t, "d"), 4)));
        assertThat(history(t, "c")).containsExactly("1", "3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void appendToAnAbsentKeyCanExcludeAnErasure(int partitions) throws Exception {
        String t = topic("reborn", partitions);
        String before = current(t, "a") + ", 'ifLastErasure': 0";
        assertThat(load(t, "a").has("lastErasure")).isFalse();
        ok(append(item(t, "a", before, 1)));
        String receipt = http.post("/v1/erasures", "{'topic': '" + t + "', 'keys': ['a'], 'deadline': '1s'}")
                .header("Location");

        assertThat(append(item(t, "a", before, 2)).status()).isEqualTo(412);
        Waits.await("the erasure is complete")
                .until(() -> ok(http.get(receipt)).get("state").asText().equals("complete"));
        assertThat(append(item(t, "a", before, 3), item(t, "c", "", 3)).status())
                .isEqualTo(412);

        ok(append(item(
                t, "a", current(t, "a") + ", 'ifLastErasure': " + load(t, "a").get("lastErasure"), 4)));
        assertThat(history(t, "a")).containsExactly("4");
        for (String invalid : List.of("'ifLastErasure': 0", current(t, "a") + ", 'ifLastErasure': -1")) {
            assertThat(append(item(t, "a", invalid, 5)).text()).contains("ifLastErasure");
        }
    }

    @Test
    void waitsForTheTransactionThatHoldsAKey() throws Exception {
        String t = topic("locked", 1);
        FutureTask<Reply> waiting =
                new FutureTask<>(() -> append(item(t, "a", "'ifExists': true", 2), item(t, "c", "", 3)));
        try (KafkaProducer<byte[], byte[]> producer = openTransaction(t, "a", "1")) {
            new Thread(waiting).start();
            Waits.await("the key is found locked")
                    .until(() -> http.get("/metrics").text().contains("OFFSET_NOT_AVAILABLE"));
            producer.commitTransaction();
        }

        ok(waiting.get());
        assertThat(history(t, "a")).containsExactly("1", "2");
    }

    @Test
    void encodesEachTopicWithItsSchema() throws Exception {
        String t = topic("untyped", 1);
        ok(http.post("/subjects/typed-value/versions", "{'schema': '\\'int\\''}"));
        create("typed", 1, INDEX + ", 'value.schema.validation': 'payload'");

        assertThat(append(item(t, "a", "", 1), item("typed", "a", "", "'text'")).text())
                .contains("appends[1].records[0].value does not match schema");
        ok(append(item(t, "a", "", 2), item("typed", "a", "", 3)));

        assertThat(history(t, "a")).containsExactly("2");
        assertThat(load("typed", "a").at("/records/0/decodedValue/content").asInt())
                .isEqualTo(3);

        // This schema would make the key filters of the other tests scan.
        assertThat(http.send("DELETE", "/v1/topics/typed", "").status()).isEqualTo(204);
        ok(http.send("DELETE", "/subjects/typed-value", ""));
        ok(http.send("DELETE", "/subjects/typed-value?permanent=true", ""));
    }

    @Test
    void otherWritesRejectAnId() throws Exception {
        String t = "/v1/topics/" + topic("ignored", 1);
        for (Reply reply : List.of(
                http.post(t + "/records", "{'value': 1}", ID, "x"),
                http.send("DELETE", t, "", ID, "x"),
                new TestHttpClient(node.streamAddress()).post("/v1/stream/ignored1", "{}", ID, "x"))) {
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).contains("does not support Idempotency-Key");
        }
        assertThat(values(t + "/records")).isEmpty();
    }

    @Test
    void explainsBadInput() throws Exception {
        String t = topic("bad", 1);
        String good = item(t, "a", "", 1);
        Map<String, Reply> replies = Map.of(
                "appends[1] repeats key 'a'", append(good, good),
                "appends[0] has neither records nor a condition", append(item(t, "a", "")),
                "appends[0].ifVersion: 'x' is not a key version", append(item(t, "a", "'ifVersion': 'x'", 1)),
                "appends[0].ifVersion must be a string", append(item(t, "a", "'ifVersion': null", 1)),
                "unknown field appends[0].ifMatch", append(item(t, "a", "'ifMatch': 'x'", 1)),
                "appends[0].records[0] has a key", append(item(t, "a", "", "1, 'key': 'b'")),
                "appends[1].topic is missing", append(good, "{'key': 'b'}"),
                "only some records have a timestamp", command("x", item(t, "a", "", 1, "2, 'timestamp': " + T0)),
                "Idempotency-Key has 256 characters", command("x".repeat(256 - id("").length()), good),
                "does not support If-Match", http.post("/v1/append", "{'appends': [" + good + "]}", "if-match", "*"));

        replies.forEach((message, reply) -> {
            assertThat(reply.status()).as(reply.text()).isEqualTo(400);
            assertThat(reply.json().at("/error/message").asText()).contains(message);
        });
        assertThat(append(good, item("missing", "a", "", 1)).status()).isEqualTo(404);
        assertThat(append(good, item(topic("big", 1), "a", "", "'" + "x".repeat(1_200_000) + "'"))
                        .status())
                .isEqualTo(413);
        assertThat(history(t, "a")).isEmpty();
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Keys in one atomic append",
            value = KeyRequirement.MAX_KEYS,
            unit = "keys",
            error = "HTTP 400")
    void limitsTheKeysOfARequest() throws Exception {
        String t = topic("many", 4);
        String[] items = IntStream.rangeClosed(0, KeyRequirement.MAX_KEYS)
                .mapToObj(i -> item(t, "k" + i, "'ifExists': false", i))
                .toArray(String[]::new);

        assertThat(append(items).text()).contains("1 to 100 objects");
        assertThat(ok(append(Arrays.copyOf(items, KeyRequirement.MAX_KEYS))).get("appends"))
                .hasSize(KeyRequirement.MAX_KEYS);
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Records in an AppendKeys request",
            value = AppendKeysHandler.MAX_RECORDS,
            error = "`MESSAGE_TOO_LARGE`")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Size of an AppendKeys request, with a key for each record",
            value = AppendKeysHandler.MAX_REQUEST_BYTES,
            unit = "bytes",
            error = "`MESSAGE_TOO_LARGE`")
    void limitsABinaryRequestAndSharesItsIdsWithHttp() throws Exception {
        String t = topic("binary", 1);
        try (ClusterClient client =
                ClusterClient.open(ClientConfig.builder(node.bootstrap()).build())) {
            assertThat(appendKeys(client, t, "a", AppendKeysHandler.MAX_RECORDS + 1)
                            .message())
                    .contains("10001 records");
            assertThat(appendKeys(client, t, "a".repeat(1_000), 3_000).error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
            assertThat(appendKeys(client, t, "a", 1).error()).isEqualTo(Errors.NONE);
        }
        assertThat(ok(command("one", item(t, "a", "", 1))).has("duplicate")).isTrue();
    }

    private AppendKeysResponse appendKeys(ClusterClient client, String topic, String key, int records) {
        var record = new AppendKeysRequest.Entry(Optional.of(Utils.utf8("1")), List.of(), -1);
        var change = new AppendKeysRequest.Change(
                topic, Utils.utf8(key), Optional.empty(), Optional.empty(), Collections.nCopies(records, record));
        var request = new AppendKeysRequest(id("one"), List.of(change));
        return client.ask("the result", link -> link.request(KeyApis.VERSION, request, AppendKeysResponse.class))
                .join();
    }

    private Reply search(String id, String topics) throws Exception {
        return http.post("/v1/append/search", "{'topics': " + topics + "}", ID, id(id));
    }

    @Test
    void searchFindsTheRecordsOfAReorderedRetry() throws Exception {
        String t = topic("searched", 4);
        String[] items = {item(t, "a", "", 1, 2), item(t, "d", "", 3)};
        JsonNode first = ok(command("one", items)).get("appends");
        ok(command("two", items));

        assertThat(command("one", items[1], items[0]).text()).contains("another order", "re-created");
        assertThat(ok(search("one", "['" + t + "']")).get("positions"))
                .map(one -> one.get("partition") + ":" + one.get("offset"))
                .containsExactlyInAnyOrder(
                        first.get(0).get("partition") + ":1", first.get(1).get("partition") + ":0");
        assertThat(ok(search("three", "['" + t + "']")).get("positions")).isEmpty();
        for (String invalid : List.of("[]", "[1]", "'" + t + "'")) {
            assertThat(search("one", invalid).status()).isEqualTo(400);
        }
        assertThat(search("one", "['missing']").status()).isEqualTo(404);
    }

    @Test
    void searchCoversAnyNumberOfPartitions() throws Exception {
        String t = topic("wide", 1_500);
        assertThat(ok(search("one", "['" + t + "']")).get("positions")).isEmpty();

        JsonNode first = ok(command("one", item(t, "a", "", 1), item(t, "c", "", 2)));

        assertThat(ok(search("one", "['" + t + "']")).findValues("partition"))
                .containsExactlyInAnyOrderElementsOf(first.findValues("partition"));
    }

    @Test
    void topicStoresOneOfTheCommandsWithAnId() throws Exception {
        String t = topic("rivals", 4);
        for (int round = 0; round < 12; round++) {
            String id = "id-" + round;
            String[] other = round % 2 == 0
                    ? new String[] {item(t, "c", "", round)}
                    : new String[] {item(t, "c", "", round), item(t, "d", "", round)};
            String first = item(t, "a", "", round);

            List<Reply> replies = concurrently(() -> command(id, first), () -> command(id, other));

            assertThat(replies).extracting(Reply::status).containsExactlyInAnyOrder(200, 422);
            assertThat(List.of(command(id, first), command(id, other)))
                    .extracting(Reply::status)
                    .containsExactly(replies.get(0).status(), replies.get(1).status());
        }
        assertThat(history(t, "a").size() + history(t, "c").size()).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void commandsWithoutACommonTopicShareTheirIds(int partitions) throws Exception {
        String one = topic("left", partitions);
        String other = topic("right", partitions);
        for (int round = 0; round < 8; round++) {
            String id = "id-" + round;

            List<Reply> replies =
                    concurrently(() -> command(id, item(one, "a", "", 1)), () -> command(id, item(other, "a", "", 1)));

            assertThat(replies).extracting(Reply::status).containsExactlyInAnyOrder(200, 422);
        }
        assertThat(history(one, "a").size() + history(other, "a").size()).isEqualTo(8);

        assertThat(command("rejected", item(one, "c", "'ifExists': true", 2)).status())
                .isEqualTo(412);
        ok(command("rejected", item(other, "c", "", 2)));
        assertThat(command("rejected", item(one, "c", "", 2)).status()).isEqualTo(422);
    }

    @Test
    void idIsUsedWhileOneOfItsTopicsExists() throws Exception {
        List<String> topics = List.of(topic("first", 1), topic("second", 1));
        String[] items = {item(topics.get(0), "a", "", 1), item(topics.get(1), "a", "", 1)};
        ok(command("one", items));
        for (String name : topics) {
            assertThat(http.send("DELETE", "/v1/topics/" + name, "").status()).isEqualTo(204);
            create(name, 1, PLACED);

            assertThat(command("one", items).status()).isEqualTo(name.equals(topics.get(0)) ? 422 : 200);
        }
        assertThat(ok(command("one", items)).has("duplicate")).isTrue();
    }

    @Test
    void idOfARejectedAppendServesOtherPartitions() throws Exception {
        String t = topic("elsewhere", 4);
        String outbox = topic("elsewhere", 1);
        for (String key : List.of("a", "c")) {
            assertThat(command("one", item(t, key, "'ifExists': true", 1), item(outbox, key, "", 1))
                            .status())
                    .isEqualTo(412);
        }
        String[] items = {item(t, "d", "'ifExists': false", 2), item(outbox, "d", "'ifExists': false", 2)};

        JsonNode first = ok(command("one", items));

        JsonNode retry = ok(command("one", items));
        assertThat(retry.get("appends")).isEqualTo(first.get("appends"));
        assertThat(retry.get("duplicate").asBoolean()).isTrue();
        assertThat(command("one", item(t, "a", "", 3)).status()).isEqualTo(422);
        assertThat(command("one", item(outbox, "a", "", 3)).status()).isEqualTo(422);
        assertThat(ok(search("one", "['" + outbox + "', '" + t + "']")).findValues("offset"))
                .containsExactlyInAnyOrderElementsOf(first.findValues("offset"));
        assertThat(values("/v1/topics/" + t + "/records")).containsExactly("2");
        assertThat(uncommitted(t)).containsExactly("2");
        assertThat(uncommitted(outbox)).containsExactly("2");
    }

    @Test
    void readUncommittedConsumerSeesNoRejectedAppend() throws Exception {
        String t = topic("hidden", 4);
        ok(append(item(t, "a", "", 1), item(t, "c", "", 2)));
        assertThat(append(item(t, "a", "", 3), item(t, "d", "", 4), item(t, "c", "'ifExists': false", 5))
                        .status())
                .isEqualTo(412);
        ok(append(item(t, "a", "", 6), item(t, "c", "", 7)));

        node.admin()
                .createTopics(List.of(new NewTopic("view-of-hidden", Optional.empty(), Optional.empty())
                        .configs(Map.of("view.of", t))))
                .all()
                .get();

        assertThat(uncommitted(t)).containsExactlyInAnyOrder("1", "2", "6", "7");
        assertThat(uncommitted("view-of-hidden")).containsExactlyInAnyOrder("1", "2", "6", "7");
        assertThat(shared(t, "6", "7")).containsExactlyInAnyOrder("1", "2", "6", "7");
    }

    /** Returns the values that Kafka's share consumer receives until it has the last ones. */
    private List<String> shared(String topic, String... last) throws Exception {
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        node.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), List.of(earliest)))
                .all()
                .get();
        List<String> values = new ArrayList<>();
        Map<String, Object> config =
                Map.of("bootstrap.servers", node.bootstrap(), "group.id", topic, "fetch.max.wait.ms", 20);
        try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(topic));
            Waits.await("the last records arrive").pollInSameThread().until(() -> {
                worker.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
                return values.containsAll(List.of(last));
            });
        }
        return values;
    }

    /** Reads a topic to its end with Kafka's default isolation level. */
    private List<String> uncommitted(String topic) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer("isolation.level", "read_uncommitted")) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Waits.await("the consumer reaches the end").pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(Utils.utf8(record.value())));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return values;
    }
}
