package io.braid.broker.node.http;

import static io.braid.broker.node.Limit.Kind.STATE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.controller.ErasureDecisions;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureRoutesTest {
    private static final String PATH = "/v1/erasures";

    private static TestNode node;
    private static TestHttpClient http;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        node = TestNode.start(dir, "shards.per.pool", "1");
        http = new TestHttpClient(node.adminAddress());
        try (Admin admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic("t", 2, (short) 1).configs(Map.of("key.index", "true"))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("t", "alice".getBytes(UTF_8), new byte[1]))
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void keyIsHiddenImmediatelyAndAbsentFromTheReceipt() throws Exception {
        String body = "{\"topic\": \"t\", \"keys\": [\"alice\", 7, {\"base64\": \"YWxpY2U=\"}], \"deadline\": \"25d\"}";
        assertThat(http.post(PATH + "?dryRun", body).text()).contains("2 keys of the topic t (searching 1 record)");
        await().until(() ->
                http.get("/v1/topics/t/keys/alice").json().path("records").size() == 1);

        TestHttpClient.Reply accepted = http.post(PATH, body);

        assertThat(accepted.status()).isEqualTo(202);
        assertThat(http.get("/v1/topics/t/keys/alice").text()).contains("\"records\":[]");
        String receipt = accepted.header("Location");
        assertThat(http.get(receipt).text()).contains("running", "outOfReach").doesNotContain("alice");
        assertThat(http.post(receipt + "/cancel", "{}").text()).contains("has already started");
        assertThat(http.get(PATH + "/0").status()).isEqualTo(404);

        assertThat(http.post(PATH, "{\"topic\": \"typo\"}").text()).contains("check the spelling");
        JsonNode first = http.get(PATH + "?limit=1").json();
        JsonNode second =
                http.get(PATH + "?limit=1&after=" + first.path("next").asText()).json();
        assertThat(List.of(first, second))
                .flatMap(page -> page.findValuesAsText("topic"))
                .containsExactlyInAnyOrder("typo", "t");
    }

    @Test
    void retryWithAnIdempotencyKeyReturnsTheFirstReceiptAndErasesNoLaterRecord() throws Exception {
        String body = "{\"topic\": \"retried\", \"keys\": [\"ann\"]}";
        String record = "{\"key\": \"ann\", \"value\": \"later\"}";
        create("retried", Map.of());
        String receipt = http.post(PATH, body, "Idempotency-Key", "a").header("Location");
        http.post("/v1/topics/retried/records", record);

        assertThat(http.post(PATH, body, "Idempotency-Key", "a").header("Location"))
                .isEqualTo(receipt);

        assertThat(http.get("/v1/topics/retried/records?from=earliest").text()).contains("later");
        assertThat(http.post(PATH, body.replace("ann", "bob"), "Idempotency-Key", "a")
                        .header("Location"))
                .startsWith(PATH)
                .isNotEqualTo(receipt);
        assertThat(http.post(PATH, body, "Idempotency-Key", "b").header("Location"))
                .startsWith(PATH)
                .isNotEqualTo(receipt);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void previewNamesTheKeysWithoutARecordAndTheReceiptCountsTheRecords(boolean indexed) throws Exception {
        String topic = "bridged-" + indexed;
        create(topic, Map.of("key.index", String.valueOf(indexed)));
        try (var producer = node.producer()) {
            for (String key : List.of("\"c-1\"", "c-2", "other", "c-2")) {
                producer.send(new ProducerRecord<>(topic, key.getBytes(UTF_8), new byte[1]))
                        .get();
            }
        }
        String body = "{\"topic\": \"" + topic + "\", \"keys\": [\"c-1\", \"c-2\", \"c-2\", {\"base64\": \"/w==\"}]}";

        JsonNode preview = http.post(PATH + "?dryRun", body).json();
        JsonNode receipt = http.get(http.post(PATH, body).header("Location")).json();

        assertThat(preview.path("matchingRecords").asInt()).isEqualTo(2);
        assertThat(preview.path("unmatchedKeys")).hasToString("[\"c-1\",{\"base64\":\"/w==\"}]");
        assertThat(preview.path("matches").asText()).contains("found 2 records", "none for 'c-1'");
        assertThat(List.of("keys", "erasedRecords", "unmatchedKeys"))
                .map(name -> receipt.path(name).asInt())
                .containsExactly(3, 2, 2);
        assertThat(http.post(PATH + "?dryRun", body).json().path("matchingRecords"))
                .hasToString("0");
    }

    @Test
    void tombstoneFollowsTheErasedRecordsUntilTheNextErasure() throws Exception {
        create("leaving", Map.of("key.index", "true", "key.partitioner", "crc32"));
        String topic = "/v1/topics/leaving";
        JsonNode written =
                http.post(topic + "/keys/ann", "{'value': 'private'}").json().at("/records/0");
        String body = "{'topic': 'leaving', 'keys': ['ann', 'expired', 'ann'], 'tombstone': true}";
        assertThat(http.post(PATH + "?dryRun", body).text()).contains("writes 2 tombstones", "keep the keys readable");
        assertThat(http.get(topic + "/records").json().get("records")).hasSize(1);

        String receipt = http.post(PATH, body).header("Location");

        assertThat(http.get(receipt).json().path("tombstones").asInt()).isEqualTo(2);
        JsonNode records = http.get(topic + "/records").json().get("records");
        assertThat(records.findValuesAsText("key")).containsExactlyInAnyOrder("ann", "expired");
        assertThat(records.findValues("value")).hasSize(2).allMatch(JsonNode::isNull);
        JsonNode history = await().until(() -> http.get(topic + "/keys/ann"), reply -> reply.status() == 200)
                .json()
                .get("records");
        assertThat(history).hasSize(1);
        assertThat(history.at("/0/partition")).isEqualTo(written.get("partition"));
        assertThat(history.at("/0/offset").asLong())
                .isGreaterThan(written.get("offset").asLong());

        assertThat(http.post(PATH, body.replace("true", "false")).json().has("tombstones"))
                .isFalse();
        assertThat(http.get(topic + "/records").json().get("records")).isEmpty();
    }

    @Test
    void writeThatRacesWithAnErasureIsErasedOrFollowsTheTombstone() throws Exception {
        create("racing", Map.of("key.index", "true", "key.partitioner", "crc32"));
        String key = "/v1/topics/racing/keys/ann";
        await().until(() -> http.get(key).status() == 200);
        AtomicBoolean erased = new AtomicBoolean();
        FutureTask<Void> writing = new FutureTask<>(() -> {
            while (!erased.get()) {
                http.post(key, "{'value': 'private'}");
            }
            return null;
        });
        new Thread(writing).start();
        try {
            for (int i = 0; i < 3; i++) {
                http.post(PATH, "{'topic': 'racing', 'keys': ['ann'], 'tombstone': true}");
                assertThat(http.get(key + "?limit=1").json().at("/records/0/value"))
                        .hasToString("null");
            }
        } finally {
            erased.set(true);
            writing.get();
        }
    }

    @Test
    void rejectedTombstonePreventsTheErasure() throws Exception {
        create("strict", Map.of("key.partitioner", "murmur2", "max.message.bytes", "200"));
        http.post("/v1/topics/strict/records", "{'key': 'ann', 'value': 'kept'}");

        TestHttpClient.Reply reply =
                http.post(PATH, "{'topic': 'strict', 'keys': ['ann', '" + "k".repeat(200) + "'], 'tombstone': true}");

        assertThat(reply.text())
                .contains("has not started", "MESSAGE_TOO_LARGE")
                .doesNotContain("kkk");
        assertThat(http.get("/v1/topics/strict/records").text()).contains("kept");
    }

    @Test
    void keysAreReadFromTheTextOfAFile() throws Exception {
        String path = "/v1/erasure-keys";
        String table = "{\"text\": \"Name;ID\\r\\nDoe, Z; zoë\\r\\n\"}";

        assertThat(http.post(path + "?column=id", table).json().path("keys")).hasToString("[\"zoë\"]");
        assertThat(http.post(path + "?exact", table).json().path("keys")).hasToString("[\"Name;ID\",\"Doe, Z; zoë\"]");
        assertThat(http.post(path, table).status()).isEqualTo(400);
        assertThat(http.post(path, table).text()).contains("line 1 has several columns");
        assertThat(http.post(path, "{\"text\": 7}").text()).contains("only the string text");
    }

    @Test
    void keyIsErasedInEveryVersionOfItsSchema() throws Exception {
        for (String type : List.of("int", "long")) {
            assertThat(http.post("/subjects/encoded-key/versions", "{\"schema\": \"\\\"" + type + "\\\"\"}")
                            .status())
                    .isEqualTo(200);
            if (type.equals("int")) {
                create("encoded", Map.of("key.schema.validation", "id"));
            }
            String records =
                    "{\"records\": [{\"key\": 4711, \"value\": \"private\"}, {\"key\": 4712, \"value\": \"kept\"}]}";
            assertThat(http.post("/v1/topics/encoded/records", records).status())
                    .isEqualTo(200);
        }

        JsonNode receipt =
                http.post(PATH, "{\"topic\": \"encoded\", \"keys\": [4711]}").json();

        assertThat(List.of("keys", "erasedRecords", "unmatchedKeys"))
                .map(name -> receipt.path(name).asInt())
                .containsExactly(1, 2, 0);
        assertThat(http.get("/v1/topics/encoded/records?from=earliest").json().findValuesAsText("value"))
                .containsExactly("kept", "kept");

        http.send("PATCH", "/v1/topics/encoded", "{'settings': {'key.partitioner': 'murmur2'}}");
        assertThat(http.post(PATH, "{'topic': 'encoded', 'keys': [4712, 4713], 'tombstone': true}")
                        .json()
                        .path("tombstones")
                        .asInt())
                .isEqualTo(4);
        assertThat(http.get("/v1/topics/encoded/records").json().findValues("decodedKey"))
                .hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"erased", "trimmed"})
    void revalidationReturnsTheRemainingRecords(String topic) throws Exception {
        String path = "/v1/topics/" + topic;
        try (Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("key.index", "true"))))
                    .all()
                    .get();
        }
        String records =
                "{\"records\": [{\"key\": \"ann\", \"value\": \"private\"}, {\"key\": \"bob\", \"value\": 1}]}";
        assertThat(http.post(path + "/records", records).status()).isEqualTo(200);
        Map<String, String> tags = new HashMap<>();
        for (String read : List.of(path + "/records?from=earliest", path + "/records?key=ann", path + "/keys/ann")) {
            tags.put(
                    read,
                    await().until(() -> http.get(read), reply -> reply.status() == 200)
                            .header("etag"));
            assertThat(http.get(read, "if-none-match", tags.get(read)).status()).isEqualTo(304);
        }

        TestHttpClient.Reply removed = topic.equals("erased")
                ? http.post(PATH, "{\"topic\": \"erased\", \"keys\": [\"ann\"]}")
                : http.send("DELETE", path + "/records?before=1", "");

        assertThat(removed.status()).isBetween(200, 204);
        for (var read : tags.entrySet()) {
            TestHttpClient.Reply reply = http.get(read.getKey(), "if-none-match", read.getValue());
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.text()).doesNotContain("private");
        }
    }

    private static void create(String topic, Map<String, String> configs) throws Exception {
        try (Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'topic':'t','key':'a'",
                "'topic':'t','keys':[]",
                "'topic':'t','keys':null",
                "'topic':'t','keys':[1.5]",
                "'topic':'t','keys':[{'base64':'?'}]",
                "'topic':'t','deadline':'25'",
                "'topic':'t','tombstone':true",
                "'topic':'t','keys':['a'],'tombstone':1",
                "'topic':'t','keys':['a'],'tombstone':true",
                "'topic':'t','prefix':'t'",
                "'topic':'t*'",
                "'prefix':''",
                "'prefix':'t','keys':['a']"
            })
    void mistakeErasesNothing(String fields) throws Exception {
        assertThat(http.post(PATH, "{" + fields.replace('\'', '"') + "}").status())
                .isEqualTo(400);
        assertThat(http.get("/v1/topics/t").status()).isEqualTo(200);
    }

    @Test
    @Limit(kind = STATE, of = "Keys in one erasure", value = ErasureDecisions.MAX_KEYS, error = "`INVALID_REQUEST`")
    void furtherKeyIsRejected() throws Exception {
        String body = "{\"topic\": \"t\", \"keys\": [0" + ",1".repeat(ErasureDecisions.MAX_KEYS - 1);

        assertThat(http.post(PATH + "?dryRun", body + "]}").status()).isEqualTo(200);
        assertThat(http.post(PATH, body + ",2]}").text()).contains("at most 100000 keys");
    }
}
