package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditional appends to keys, and the retries of named producers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KeyAppendCases extends KeyCases {
    KeyAppendCases(TestNode node) {
        super(node);
    }

    @Test
    void appendRequiresTheVersionOfItsKey() throws Exception {
        String key = create("versions", 4, PLACED) + "/keys/a";
        String absent = http.get(key).header("etag");
        assertThat(http.post(key, "{'value': 0}", "if-match", "*").status()).isEqualTo(412);

        Reply created = http.post(key, "{'records': [{'value': 1}, {'value': 2}]}", "if-none-match", "*");
        String version = created.header("etag");

        assertThat(ok(created).get("records")).hasSize(2);
        assertThat(http.get(key).header("etag")).isEqualTo(version);
        assertThat(http.get(key + "?from=last:1").header("etag")).isEqualTo(version);
        assertThat(http.get(key, "if-none-match", version).status()).isEqualTo(304);
        for (String[] stale : List.of(
                new String[] {"if-none-match", "*"},
                new String[] {"if-none-match", version},
                new String[] {"if-match", "W/" + version},
                new String[] {"if-match", absent})) {
            Reply rejected = http.post(key, "{'value': 0}", stale);
            assertThat(rejected.error()).as(rejected.text()).isEqualTo("PRECONDITION_FAILED");
            assertThat(rejected.header("etag")).isEqualTo(version);
            assertThat(rejected.text()).contains("key 'a' ");
        }
        version = http.post(key, "{'value': 3}", "if-match", absent + ", " + version)
                .header("etag");
        ok(http.post(key, "{'value': 4}", "if-match", version));
        ok(http.post(key, "{'value': 5}", "if-match", "*"));
        ok(http.post(
                key, "{'value': 7}", "if-match", http.post(key, "{'value': 6}").header("etag")));
        assertThat(values(key)).containsExactly("1", "2", "3", "4", "5", "6", "7");
    }

    @Test
    void weakTagIsExplainedAndForeignTagIsIgnored() throws Exception {
        String key = create("tags", 1, INDEX) + "/keys/a";
        String version = http.post(key, "{'value': 1}").header("etag");

        assertThat(http.post(key, "{'value': 2}", "if-match", "W/" + version).text())
                .contains("weak tag")
                .doesNotContain("again");
        ok(http.post(key, "{'value': 2}", "if-match", "\"other\", " + version));
    }

    @Test
    void appendToAKeyIsAtomicWithoutACondition() throws Exception {
        String key = create("atomic", 1, INDEX) + "/keys/a";

        Reply reply = http.post(key, "{'records': [{'value': 'debit'}, {'value': '" + "x".repeat(1_200_000) + "'}]}");

        assertThat(reply.status()).isEqualTo(413);
        assertThat(values(key)).isEmpty();
    }

    @Test
    void concurrentAppendsToAnExistingKeyAllSucceed() throws Exception {
        String key = create("hot", 4, PLACED) + "/keys/a";
        ok(http.post(key, "{'value': 0}"));
        var append = http.request(key, "if-match", "*", "content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"value\": 1}"))
                .build();

        var replies = IntStream.range(0, 100) // the node admits 128 requests at once
                .mapToObj(i -> http.client().sendAsync(append, HttpResponse.BodyHandlers.ofString()))
                .toList();

        assertThat(replies)
                .allSatisfy(reply -> assertThat(reply.join().statusCode())
                        .as(reply.join().body())
                        .isEqualTo(200));
        assertThat(values(key)).hasSize(101);
    }

    private Reply postAs(String producer, int sequence, String path, String body, String... condition)
            throws Exception {
        List<String> headers =
                new ArrayList<>(List.of("Producer-Id", producer, "Producer-Epoch", "0", "Producer-Seq", "" + sequence));
        headers.addAll(List.of(condition));
        return http.post(path, body, headers.toArray(String[]::new));
    }

    @Test
    void retryOfAStoredConditionalWriteIsADuplicate() throws Exception {
        String topic = create("retried", 4, "");
        alter(topic, "{'settings': {" + PLACED + "}}");
        awaitIndex(topic);
        String absent = http.get(topic + "/keys/b").header("etag");
        String versions = absent + ", "
                + http.post(topic + "/keys/b", "{'value': 0}", "if-match", absent)
                        .header("etag");

        for (List<String> write : List.of(
                List.of(topic + "/keys/a", "if-none-match", "*"),
                List.of(topic + "/keys/b", "if-match", versions),
                List.of("/v1/topics/retried-new/records", "if-none-match", "*"))) {
            String path = write.get(0);
            String[] condition = {write.get(1), write.get(2)};
            assertThat(ok(postAs(path, 1, path, "{'value': 1}", condition)).findValues("offset"))
                    .hasSize(1);
            assertThat(ok(postAs(path, 1, path, "{'value': 1}", condition)).findValues("duplicate"))
                    .hasSize(1);
            assertThat(postAs(path, 0, path, "{'value': 1}", condition).status())
                    .isEqualTo(409);
            assertThat(postAs(path, 2, path, "{'value': 1}", condition).status())
                    .isEqualTo(412);
        }
    }

    @Test
    void retryIsStoredOnceAfterThePartitionsHaveChanged() throws Exception {
        String topic = create("grown", 1, "");
        List<String> bodies = new ArrayList<>();
        for (String change :
                List.of("{'partitions': 3}", "{'partitions': 8}", "{'settings': {'key.partitioner': 'crc32'}}")) {
            for (int i = 0; i < 8; i++) {
                bodies.add("{" + (i % 4 == 0 ? "" : "'key': 'k" + bodies.size() + "', ") + "'value': 1}");
                assertThat(ok(postAs("p" + bodies.size(), 0, topic + "/records", bodies.get(bodies.size() - 1)))
                                .findValues("offset"))
                        .hasSize(1);
            }
            alter(topic, change);

            for (int i = 0; i < bodies.size(); i++) {
                assertThat(ok(postAs("p" + (i + 1), 0, topic + "/records", bodies.get(i)))
                                .findValues("duplicate"))
                        .hasSize(1);
            }
        }
        assertThat(values(topic + "/records")).hasSameSizeAs(bodies);
    }

    @Test
    void retryForSeveralPartitionsIsCompletedUnlessItsFirstLayoutIsUnknown() throws Exception {
        String topic = create("spread", 1, "");
        String path = topic + "/records";
        String records = IntStream.range(0, 20)
                .mapToObj(i -> "{'key': 'k" + i + "', 'value': 1}")
                .collect(Collectors.joining(","));
        // Each of these fits, so only their leader rejects the batch.
        String half = ", {'partition': 2, 'value': '" + "x".repeat(1500) + "'}";
        String large = "{'records': [" + records + half + half + ", {'key': 'last', 'value': 1}]}";
        ok(postAs("before", 0, path, "{'records': [" + records + "]}"));
        alter(topic, "{'partitions': 4}");
        alter(topic, "{'settings': {'max.message.bytes': '2000'}}");

        assertThat(postAs("before", 0, path, "{'records': [" + records + "]}").error())
                .isEqualTo("PARTITIONS_CHANGED");
        alter(topic, "{'partitions': 5}");
        Reply partial = postAs("after", 0, path, large);
        assertThat(partial.status()).isEqualTo(413);
        assertThat(partial.json().findValues("offset")).isNotEmpty();
        alter(topic, "{'settings': {'max.message.bytes': null}}");

        assertThat(ok(postAs("after", 0, path, large)).findValues("duplicate"))
                .hasSameSizeAs(partial.json().findValues("offset"));
        assertThat(values(path)).hasSize(43);
    }

    @Test
    void keyExistsEvenIfItWasWrittenOutsideItsHome() throws Exception {
        String topic = create("misplaced", 2, "");
        for (int partition = 0; partition < 2; partition++) { // murmur2 sends both keys to the same partition
            ok(http.post(
                    topic + "/keys/" + "ab".charAt(partition), "{'value': 'old', 'partition': " + partition + "}"));
        }
        assertThat(http.send("PATCH", topic, "{'settings': {" + PLACED + "}}").status())
                .isEqualTo(204);
        awaitIndex(topic);

        for (String key : List.of(topic + "/keys/a", topic + "/keys/b")) {
            assertThat(http.post(key, "{'value': 'x'}", "if-none-match", "*").status())
                    .isEqualTo(412);
            ok(http.post(key, "{'value': 'new'}", "if-match", http.get(key).header("etag")));
            assertThat(values(key)).containsExactly("old", "new");
        }
        ok(http.post(topic + "/keys/c", "{'value': 'new'}", "if-none-match", "*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'murmur2'", "null"})
    void retryIsStoredOnceAfterThePartitionerHasChanged(String next) throws Exception {
        String topic = create("repartitioned-" + next.length(), 4, BARE + ", 'key.partitioner': 'crc32'");
        List<String> keys = List.of("a", "c", "d", "e");
        for (String key : keys) {
            ok(postAs(key, 0, topic + "/keys/" + key, "{'value': 1}"));
        }
        alter(topic, "{'settings': {'key.partitioner': " + next + "}}");

        for (String key : keys) {
            assertThat(ok(postAs(key, 0, topic + "/keys/" + key, "{'value': 1}"))
                            .findValues("duplicate"))
                    .hasSize(1);
        }
    }
}
