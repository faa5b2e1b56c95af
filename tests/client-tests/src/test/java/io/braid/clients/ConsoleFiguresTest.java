package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the console's counts, lags and times are right, or say that they are not. */
class ConsoleFiguresTest extends ConsoleFixture {

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        server = BraidServer.start(data, "shards.per.pool", "1", "group.initial.rebalance.delay.ms", "0");
    }

    @Test
    void recordCountsAreUpperBoundsBecauseTheyIncludeErasedRecords() throws Exception {
        write("people", "ann", "a", "b");
        write("people", "bob", "c");
        send("POST", "erasures", "{'topic': 'people', 'keys': ['ann']}");

        browser.go("topics/people");
        awaitRows("0:2");
        browser.awaitText("Records at most 3");
        for (String table : List.of("topics/people/partitions", "topics")) {
            browser.go(table);
            browser.awaitText("Records, at most");
            browser.awaitText("They include erased");
        }
    }

    @Test
    void lagNamesTheRecordsThatTheGroupHasMissed() throws Exception {
        write("trimmed", "k", "a", "b", "c", "d", "e");
        createGroup("late", "trimmed");
        send("DELETE", "topics/trimmed/records?before=3&partition=0", "");

        browser.go("groups/late");
        browser.awaitText("The lag includes 3 missed records");
        browser.awaitTexts("[aria-label=Partitions] td:nth-child(5)", "5 (3 missed)");
        checkLayout("missed records");
        for (String list : List.of("groups?contains=late", "topics/trimmed/consumers")) {
            browser.go(list);
            browser.awaitTexts("tbody td:nth-child(4)", "5 (3 missed)");
        }
    }

    @Test
    void lagIsUnknownWithoutACommit() throws Exception {
        write("first", "k", "a", "b");
        write("second", "k", "c");
        Properties settings = client();
        settings.put("group.id", "fresh");
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("first", "second"));
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());

            browser.go("groups/fresh");
            browser.awaitText("Lag unknown: no commits");
            checkLayout("no commits");
            browser.go("groups?contains=fresh");
            browser.awaitTexts("tbody td:nth-child(4)", "unknown: no commits");

            consumer.commitSync(Map.of(new TopicPartition("first", 0), new OffsetAndMetadata(1)));
            browser.go("groups/fresh");
            browser.awaitText("Lag at least 1");
            browser.go("topics/second/consumers");
            browser.awaitTexts("tbody td:nth-child(4)", "unknown: no commits");
        }
    }

    @Test
    void timestampBeyondTheRangeOfDatesIsShownAsANumber() throws Exception {
        send(
                "POST",
                "topics",
                "{'name': 'nanos', 'settings': {'key.index': true, 'message.timestamp.after.max.ms': '" + Long.MAX_VALUE
                        + "'}}");
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("nanos", 0, 1_800_000_000_000_000_000L, "k", "v"))
                    .get();
        }
        browser.warnings(); // discards the warnings of other tests

        for (String page : List.of("", "?from=earliest&value=v", "/keys", "/keys?key=k")) {
            browser.go("topics/nanos" + page);
            browser.awaitText("1.80e+18 ms");
        }
        browser.click("0:0");
        browser.awaitText("Timestamp 1.80e+18 ms");
        assertThat(browser.warnings()).isEmpty();
    }

    @Test
    void pageThatFailsToRenderLeavesTheOthersUsable() {
        browser.go("shards");
        browser.run("""
                const send = fetch;
                window.fetch = (url, options) => (url.startsWith('v1/topics') ? Promise.resolve(Response.json({})) : send(url, options));
                """);

        browser.click("Data");
        browser.awaitText("The console cannot show this page");
        browser.click("Rules");

        browser.awaitText("There are no rules yet");
        browser.load("about:blank");
    }

    @Test
    void figuresThatCannotBeRefreshedAreMarkedAsOutdated() {
        browser.go("");
        browser.awaitText("Bytes in");

        browser.run(
                "window.fetch = async () => Response.json({ error: { message: 'the controller is unavailable' } }, { status: 503 });");

        browser.awaitText("This page is outdated. The controller is unavailable.");
        browser.load("about:blank");
    }
}
