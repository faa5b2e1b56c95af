package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cursor of a history and the id of an event are interchangeable. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KeyFollowCases extends KeyCases {
    private final AtomicInteger topics = new AtomicInteger();
    private final List<TestHttpClient> listeners;

    KeyFollowCases(TestNode node) {
        super(node);
        listeners = List.of(http, new TestHttpClient(node.streamAddress()));
    }

    @ParameterizedTest
    @CsvSource({"1, true", "4, true", "300, true", "4, false", "40, false", "300, false"})
    void streamContinuesAHistoryAndAHistoryContinuesAStream(int partitions, boolean placed) throws Exception {
        String topic = create("follow-" + topics.incrementAndGet(), partitions, placed ? PLACED : INDEX);
        int home = append(topic, "old").at("/records/0/partition").asInt();
        int other = (home + 1) % partitions;
        ok(http.post(topic + "/records", "{'value': 'deleted', 'partition': " + other + "}"));
        ok(http.send("DELETE", topic + "/records?before=1&partition=" + other, ""));
        String records = topic + "/records?key=a*&exactKey=true";

        for (TestHttpClient listener : listeners) {
            append(topic, "loaded");
            String cursor = cursor(topic);
            append(topic, "missed");
            try (var byParameter = new RecordStreamFollower(listener, records + "&from=" + cursor);
                    var byHeader = new RecordStreamFollower(listener, records, cursor)) {
                JsonNode page = ok(listener.get(records + "&from=" + cursor));
                assertThat(values(page.get("records"))).containsExactly("missed");
                assertThat(page.has("warnings")).isFalse();
                awaitValues(byParameter, "missed");
                String id = byParameter.lastId();
                ok(http.post(topic + "/keys/ab", "{'value': 'other key'}"));
                append(topic, "live");
                awaitValues(byParameter, "missed", "live");
                awaitValues(byHeader, "missed", "live");

                JsonNode whole = ok(listener.get(topic + "/keys/a*"));
                for (String from : List.of(id, page.get("cursor").asText())) {
                    JsonNode rest = ok(listener.get(topic + "/keys/a*?from=" + from));
                    assertThat(values(rest.get("records"))).containsExactly("live");
                    assertThat(rest.has("partial")).as(rest.toString()).isFalse();
                    assertThat(rest.get("version")).isEqualTo(whole.get("version"));
                }
            }
        }
    }

    @Test
    void cursorBeyondAnOpenTransactionRepeatsNothing() throws Exception {
        String topic = create("follow-unstable", 1, INDEX);
        String records = topic + "/records?key=a*&exactKey=true";
        try (var transaction = openTransaction("follow-unstable", "b", "undecided")) {
            append(topic, "loaded");
            String cursor = cursor(topic);
            JsonNode page = ok(http.get(records + "&from=" + cursor));
            try (var admin = new RecordStreamFollower(http, records, cursor);
                    var stream = new RecordStreamFollower(listeners.get(1), records, cursor);
                    var all = new RecordStreamFollower(http, topic + "/records")) {
                Waits.await("the streams have started")
                        .until(() -> admin.hasStarted() && stream.hasStarted() && all.hasStarted());
                append(topic, "new");
                transaction.commitTransaction();

                awaitValues(admin, "new");
                awaitValues(stream, "new");
                awaitValues(all, "undecided", "loaded", "new");
                assertThat(values(records + "&from=" + page.get("cursor").asText()))
                        .containsExactly("new");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, earliest", "1, last:5", "40, earliest"})
    void lastPageWarnsOfAnOpenTransaction(int partitions, String from) throws Exception {
        String name = "held-" + topics.incrementAndGet();
        String records = create(name, partitions, "") + "/records";
        fill("/v1/topics/" + name, 3, 1, "");
        assertThat(ok(http.get(records + "?from=" + from)).has("warnings")).isFalse();
        try (var transaction = openTransaction(name, "b", "undecided")) {
            ok(http.post(records, "{'value': 'acknowledged', 'partition': 0}"));
            JsonNode first = ok(http.get(records + "?limit=1"));
            assertThat(first.has("warnings")).isFalse();

            String cursor = first.get("cursor").asText();
            for (String start : List.of(cursor + "&limit=1000", from, "latest")) {
                JsonNode last = ok(http.get(records + "?from=" + start));
                assertThat(last.get("end").asBoolean()).isTrue();
                assertThat(last.findValuesAsText("code")).containsExactly("OPEN_TRANSACTION");
            }
            transaction.abortTransaction();
        }
        Waits.await("the transaction has ended")
                .until(() -> !ok(http.get(records + "?from=" + from)).has("warnings"));
        assertThat(values(records + "?from=" + from)).endsWith("acknowledged");
    }

    @Test
    void cursorReportsDeletionsAndIsBoundToItsKeyAndTopic() throws Exception {
        String topic = create("follow-bound", 4, PLACED);
        String cursor = cursor(topic);
        int home = append(topic, "deleted").at("/records/0/partition").asInt();
        String records = topic + "/records?key=a*&exactKey=true";
        String id = ok(http.get(records)).get("cursor").asText();
        ok(http.send("DELETE", topic + "/records?before=1&partition=" + home, ""));

        assertThat(ok(http.get(records + "&from=" + cursor)).findValuesAsText("code"))
                .containsExactly("RECORDS_DELETED");
        assertThat(ok(http.get(topic + "/keys/a*?from=0:0")).has("overtaken")).isTrue();
        assertThat(ok(http.get(topic + "/keys/a*?from=" + id)).has("erased")).isTrue();
        assertThat(http.get(topic + "/records?key=b&from=" + cursor).text()).contains("for the same key");
        assertThat(http.get(topic + "/records?key=a*&from=" + cursor).text()).contains("exactKey=true");

        assertThat(http.send("DELETE", topic, "").status()).isEqualTo(204);
        create("follow-bound", 4, PLACED);
        append(topic, "first");
        assertThat(http.get(records + "&from=" + cursor).error()).isEqualTo("TOPIC_RECREATED");
        assertThat(http.get(topic + "/keys/a*?from=" + id).error()).isEqualTo("TOPIC_RECREATED");
        try (var follower = new RecordStreamFollower(listeners.get(1), records, cursor)) {
            Waits.await("the stream starts over").until(() -> values(follower.records()), List.of("first")::equals);
            assertThat(follower.warnings()).containsExactly("TOPIC_RECREATED");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "4, false", "300, true"})
    void cursorFromBeforeAnErasureGetsAWarning(int partitions, boolean placed) throws Exception {
        String name = "follow-erased-" + partitions;
        String topic = create(name, partitions, placed ? PLACED : INDEX);
        String records = topic + "/records?key=a*&exactKey=true";
        append(topic, "loaded");
        String cursor = cursor(topic);
        assertThat(http.post("/v1/erasures", "{'topic': '" + name + "', 'keys': ['a*']}")
                        .status())
                .isBetween(200, 202);
        Waits.await("the key is erased").until(() -> values(topic + "/keys/a*").isEmpty());
        assertThat(ok(http.get(records + "&from=" + cursor)).findValuesAsText("code"))
                .containsExactly("KEY_ERASED");
        String fresh = cursor(topic);
        append(topic, "new");

        for (TestHttpClient listener : listeners) {
            JsonNode page = ok(listener.get(records + "&from=" + cursor));
            assertThat(page.findValuesAsText("code")).containsExactly("KEY_ERASED");
            assertThat(values(page.get("records"))).containsExactly("new");
            try (var byParameter = new RecordStreamFollower(listener, records + "&from=" + cursor);
                    var byHeader = new RecordStreamFollower(listener, records, cursor);
                    var unaffected = new RecordStreamFollower(listener, records, fresh)) {
                for (RecordStreamFollower follower : List.of(byParameter, byHeader)) {
                    Waits.await("the record arrives").until(() -> values(follower.records()), List.of("new")::equals);
                    assertThat(follower.warnings()).containsExactly("KEY_ERASED");
                }
                awaitValues(unaffected, "new");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void openStreamReportsAnErasureWithoutATombstone(int partitions) throws Exception {
        String name = "live-erased-" + partitions;
        String topic = create(name, partitions, PLACED);
        String records = topic + "/records?key=a*&exactKey=true";
        append(topic, "old");
        ok(http.post(topic + "/keys/b", "{'value': 'old'}"));
        try (var erased = new RecordStreamFollower(listeners.get(1), records);
                var other = new RecordStreamFollower(listeners.get(1), topic + "/records?key=b&exactKey=true");
                var all = new RecordStreamFollower(http, topic + "/records")) {
            awaitValues(erased, "old");
            awaitValues(other, "old");
            awaitValues(all, "old", "old");
            String id = erased.lastId();
            assertThat(http.post("/v1/erasures", "{'topic': '" + name + "', 'keys': ['a*']}")
                            .status())
                    .isEqualTo(202);
            try (var resumed = new RecordStreamFollower(listeners.get(1), records, id)) {
                Waits.await("the resumed stream warns").until(resumed::warnings, List.of("KEY_ERASED")::equals);
            }
            append(topic, "new");
            ok(http.post(topic + "/keys/b", "{'value': 'new'}"));

            Waits.await("the records arrive")
                    .until(() -> erased.records().size() == 2 && all.records().size() == 4);
            assertThat(erased.warnings()).containsExactly("KEY_ERASED");
            assertThat(all.warnings()).containsExactly("RECORDS_ERASED");
            awaitValues(other, "old", "new");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 300})
    void readerThatReturnsAfterAFinishedErasureIsWarnedOnce(int partitions) throws Exception {
        String name = "missed-erasure-" + partitions;
        String topic = create(name, partitions, PLACED);
        String records = topic + "/records";
        append(topic, "old");
        String cursor = ok(http.get(records)).get("cursor").asText();
        String id;
        try (var follower = new RecordStreamFollower(http, records)) {
            awaitValues(follower, "old");
            id = follower.lastId();
        }
        String receipt = http.post("/v1/erasures", "{'topic': '" + name + "', 'keys': ['a*'], 'deadline': '1s'}")
                .header("Location");
        Waits.await("the erasure is complete")
                .until(() -> ok(http.get(receipt)).get("state").asText().equals("complete"));
        append(topic, "new");

        JsonNode page = ok(http.get(records + "?from=" + cursor));
        assertThat(page.findValuesAsText("code")).containsExactly("RECORDS_ERASED");
        try (var resumed = new RecordStreamFollower(http, records, id)) {
            Waits.await("the record arrives").until(() -> values(resumed.records()), List.of("new")::equals);
            assertThat(resumed.warnings()).containsExactly("RECORDS_ERASED");
            id = resumed.lastId();
        }
        append(topic, "newer");
        for (String warned : List.of(id, page.get("cursor").asText())) {
            assertThat(ok(http.get(records + "?from=" + warned)).has("warnings"))
                    .isFalse();
            try (var resumed = new RecordStreamFollower(http, records, warned)) {
                awaitValues(resumed, "newer");
            }
        }
        if (partitions <= 4) {
            assertThat(values(topic + "/keys/a*?from=" + id)).containsExactly("newer");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40, 300})
    void readFromTheBeginningReportsDeletedRecords(int partitions) throws Exception {
        String records = create("beginning-" + partitions, partitions, "") + "/records";
        for (String value : List.of("deleted", "kept")) {
            ok(http.post(records, "{'value': '" + value + "', 'partition': " + (partitions - 1) + "}"));
        }
        assertThat(ok(http.get(records + "?from=beginning")).has("warnings")).isFalse();
        ok(http.send("DELETE", records + "?before=1&partition=" + (partitions - 1), ""));

        assertThat(ok(http.get(records + "?from=earliest")).has("warnings")).isFalse();
        assertThat(ok(http.get(records + "?from=beginning")).findValuesAsText("code"))
                .containsExactly("RECORDS_DELETED");
        try (var follower = new RecordStreamFollower(listeners.get(1), records + "?from=beginning")) {
            Waits.await("the record arrives").until(() -> values(follower.records()), List.of("kept")::equals);
            assertThat(follower.warnings()).containsExactly("RECORDS_DELETED");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void readWithUntilIgnoresLaterTransactions(int partitions) throws Exception {
        String name = "overlap-" + partitions;
        String records = create(name, partitions, "") + "/records";
        String rest;
        fill(create(name + "-neighbor", partitions, ""), 2 * partitions, partitions, ""); // shares the shards
        try (var first = openTransaction(name, "b", "first")) {
            JsonNode held = ok(http.get(records));
            rest = records + "?from=" + held.get("cursor").asText() + "&until="
                    + held.get("until").asText();
            assertThat(ok(http.get(rest)).findValuesAsText("code")).containsExactly("OPEN_TRANSACTION");
            first.commitTransaction();
        }
        try (var second = openTransaction(name, "b", "second")) {
            Waits.await("the read ends").until(() -> !ok(http.get(rest)).has("warnings"));
            JsonNode last = ok(http.get(rest));
            assertThat(values(last.get("records"))).containsExactly("first");
            assertThat(last.get("end").asBoolean()).isTrue();
            assertThat(http.get(records).text()).contains("OPEN_TRANSACTION");
            second.abortTransaction();
        }
    }

    private JsonNode append(String topic, String value) throws Exception {
        return ok(http.post(topic + "/keys/a*", "{'value': '" + value + "'}"));
    }

    private String cursor(String topic) throws Exception {
        return ok(http.get(topic + "/keys/a*")).get("cursor").asText();
    }

    private static void awaitValues(RecordStreamFollower follower, String... values) {
        Waits.await("the records arrive").until(() -> follower.records().size() >= values.length);
        assertThat(values(follower.records())).containsExactly(values);
        assertThat(follower.warnings()).isEmpty();
    }
}
