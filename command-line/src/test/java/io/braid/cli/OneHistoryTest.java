package io.braid.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads one history through every interface, after an abort, an erasure and a retention, and requires them to agree. */
@Timeout(240)
@SuppressWarnings("FutureReturnValueIgnored") // the reads show whether the records were written
class OneHistoryTest {
    private static final String TOPIC = "bank.accounts";
    private static final String VIEW = "bank";
    private static final List<String> KEYS = List.of("ann", "bob");
    private static final Pattern VALUE = Pattern.compile("event-\\d");
    /** The newest record, which always remains. A reader without an end stops there. */
    private static final String LAST = "event-8";

    private static final int OFFSETS = 9;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final ConditionFactory WAIT =
            Awaitility.await().atMost(Duration.ofSeconds(60)).pollInSameThread();

    private TestNode node;
    private TestHttpClient http;
    private int groups;

    @Test
    void allInterfacesAgree(@TempDir Path data) throws Exception {
        try (TestNode source = start(data.resolve("source"));
                TestNode standby = start(data.resolve("standby"))) {
            node = source;
            http = new TestHttpClient(source.adminAddress());
            braid(
                    node,
                    "topics create " + TOPIC
                            + " --partitions 1 --config key.index=true --config retention.ms=-1 --config segment.ms=3600000");
            assertThat(http.post("/v1/topics", "{'name': '" + VIEW + "', 'viewOf': 'bank.'}")
                            .status())
                    .isEqualTo(201);
            write();
            assertAllRead(1, 2, 3, 4, 7, 8);

            braid(node, "erase " + TOPIC + " --key ann --yes");
            assertAllRead(2, 3, 8);

            assertThat(http.send("PATCH", "/v1/topics/" + TOPIC, "{'settings': {'retention.ms': '86400000'}}")
                            .status())
                    .isBetween(200, 204);
            WAIT.until(() -> kafka(node, TOPIC).size() == 2);
            assertAllRead(3, 8);

            braid(standby, "mirror create source --from " + node.bootstrap());
            WAIT.until(() -> braid(standby, "topics list").contains(TOPIC)
                    && kafka(standby, TOPIC).contains(LAST));
            assertThat(kafka(standby, TOPIC)).containsExactly("event-3", LAST);
        }
    }

    private static TestNode start(Path data) throws Exception {
        return TestNode.start(
                data,
                "stream.listener",
                "127.0.0.1:0",
                "shards.per.pool",
                "1",
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "log.retention.check.interval.ms",
                "100",
                "group.share.heartbeat.interval.ms",
                "100",
                "group.share.min.heartbeat.interval.ms",
                "100");
    }

    private void write() {
        long nowMs = System.currentTimeMillis();
        try (var plain = node.producer("linger.ms", "10000", "compression.type", "zstd");
                var transactional = node.producer("transactional.id", "teller", "linger.ms", "10000")) {
            batch(plain, nowMs - Duration.ofDays(2).toMillis(), "ann=1", "bob=2");
            batch(plain, nowMs, "bob=3", "ann=4");
            transactional.initTransactions();
            transactional.beginTransaction();
            batch(transactional, nowMs, "ann=5", "bob=6");
            transactional.abortTransaction();
            WAIT.until(() -> kafka(node, TOPIC).size() == 4 && isDecided());
            batch(plain, nowMs, "ann=7");
            batch(plain, nowMs, "bob=8");
        }
    }

    private boolean isDecided() {
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        try (var consumer = node.consumer("isolation.level", "read_committed")) {
            return consumer.endOffsets(List.of(partition)).get(partition) == OFFSETS - 2;
        }
    }

    private static void batch(KafkaProducer<byte[], byte[]> producer, long timeMs, String... records) {
        for (String record : records) {
            String[] parts = record.split("=", -1);
            producer.send(new ProducerRecord<>(
                    TOPIC, 0, timeMs, parts[0].getBytes(UTF_8), ("event-" + parts[1]).getBytes(UTF_8)));
        }
        producer.flush();
    }

    private void assertAllRead(int... events) throws Exception {
        Map<String, List<String>> reads = new LinkedHashMap<>();
        for (String name : List.of(TOPIC, VIEW)) {
            String records = "/v1/topics/" + name + "/records?from=earliest";
            reads.put("Kafka consumer of " + name, kafka(node, name));
            reads.put("page of " + name, values(get(records)));
            reads.put("key filter of " + name, merged(KEYS, key -> get(records + "&key=" + key)));
            reads.put("events of " + name, events(records));
            reads.put("queue of " + name, queue(name));
            reads.put(
                    "braid consume " + name,
                    values(braid(
                            node, "consume " + name + " --from-beginning --exit-at-end --isolation read_committed")));
        }
        reads.put("Java consumer", java(Integer.MAX_VALUE));
        reads.put("scan", java(1));
        reads.put(
                "Durable Stream",
                values(new TestHttpClient(node.streamAddress())
                        .get("/v1/stream/bank/accounts?offset=-1")
                        .text()));
        reads.put("histories", merged(KEYS, key -> get("/v1/topics/" + TOPIC + "/keys/" + key)));
        for (String start : List.of("--from-beginning", "--offset 2")) {
            List<String> read =
                    merged(KEYS, key -> braid(node, "consume " + TOPIC + " --exit-at-end --key " + key + " " + start));
            if (start.startsWith("--offset")) {
                read.addAll(0, merged(List.of("0", "1"), this::single));
            }
            reads.put("braid consume --key " + start, read);
        }
        reads.put(
                "single records",
                merged(IntStream.range(0, OFFSETS).mapToObj(String::valueOf).toList(), this::single));

        List<String> expected =
                IntStream.of(events).mapToObj(event -> "event-" + event).toList();
        assertThat(reads)
                .allSatisfy((reader, read) -> assertThat(read).as(reader).isEqualTo(expected));
    }

    private interface Read {
        String text(String argument) throws Exception;
    }

    private static List<String> merged(List<String> arguments, Read read) throws Exception {
        List<String> all = new ArrayList<>();
        for (String argument : arguments) {
            all.addAll(values(read.text(argument)));
        }
        Collections.sort(all);
        return all;
    }

    private static List<String> values(CharSequence text) {
        return VALUE.matcher(text).results().map(MatchResult::group).toList();
    }

    private String single(String offset) throws Exception {
        return http.get("/v1/topics/" + TOPIC + "/records/0/" + offset).text();
    }

    /** Waits while the key index is being built. */
    private String get(String path) {
        TestHttpClient.Reply reply = WAIT.until(() -> http.get(path), one -> one.status() != 503);
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return reply.text();
    }

    private static String braid(TestNode target, String command) {
        CommandLineRun run = CommandLineRun.of((command + " --bootstrap " + target.bootstrap()).split(" "));
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    private static List<String> kafka(TestNode target, String topic) {
        List<String> found = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = target.consumer(
                "isolation.level", "read_committed", "fetch.max.wait.ms", "10", "auto.offset.reset", "earliest")) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(POLL).forEach(record -> found.add(new String(record.value(), UTF_8)));
            }
        }
        return found;
    }

    private List<String> java(int scanThreshold) {
        List<String> found = new ArrayList<>();
        try (var consumer = Consumer.builder(node.bootstrap(), Deserializer.string(), Deserializer.string())
                .group("group-" + groups++)
                .offsetReset(OffsetReset.earliest())
                .isolation(IsolationLevel.READ_COMMITTED)
                .scanThreshold(scanThreshold)
                .fetchMaxWait(POLL)
                .build()) {
            consumer.subscribe(List.of(TOPIC));
            while (!found.contains(LAST)) {
                consumer.poll(POLL).forEach(record -> found.add(record.value()));
            }
        }
        return found;
    }

    private List<String> events(String path) throws Exception {
        List<String> found = new ArrayList<>();
        HttpRequest request = http.request(path, "accept", "text/event-stream").build();
        try (Stream<String> lines =
                http.client().send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            assertThat(lines.anyMatch(line -> found.addAll(values(line)) && found.contains(LAST)))
                    .isTrue();
        }
        return found;
    }

    private List<String> queue(String topic) throws Exception {
        String path = "/v1/queues/group-" + groups++;
        String settings =
                "{'settings': {'share.auto.offset.reset': 'earliest', 'share.isolation.level': 'read_committed'}}";
        assertThat(http.send("PATCH", path + "/settings", settings).status()).isBetween(200, 204);
        List<String> found = new ArrayList<>();
        WAIT.untilAsserted(() -> {
            TestHttpClient.Reply reply =
                    http.post(path + "/receive", "{'topic': '" + topic + "', 'maxRecords': 10, 'waitMs': 500}");
            found.addAll(values(reply.text()));
            for (String receipt : reply.json().findValuesAsText("receipt")) {
                http.post(path + "/acknowledge", "{'receipts': ['" + receipt + "']}");
            }
            assertThat(found).as(reply.text()).contains(LAST);
        });
        return found;
    }
}
