package io.braid.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.HistoryOptions;
import io.braid.client.consumer.KeyHistory;
import io.braid.client.consumer.KeyListOptions;
import io.braid.client.consumer.KeyListPage;
import io.braid.client.consumer.UnreadableRecordException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The consumer's reads by key. The node's ReadKeysTest covers the broker's side, failovers and gateways. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // the reads show whether the records were written
class KeyHistoryTest {
    private static final String TOPIC = "orders";
    private static final byte[] KEY = "a".getBytes(UTF_8);

    @TempDir
    static Path data;

    private static BraidServer server;
    private static Consumer<String, Integer> consumer;

    @BeforeAll
    static void start() throws Exception {
        server = BraidServer.start(data, "response.heap.percent", "1");
        Map<String, Object> address = Map.of("bootstrap.servers", server.bootstrap());
        try (Admin admin = Admin.create(address)) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, 3, (short) 1)
                                    .configs(Map.of(
                                            "key.index",
                                            "true",
                                            "key.partitioner",
                                            "murmur2",
                                            "retention.ms",
                                            "-1",
                                            "key.index.headers",
                                            "h")),
                            new NewTopic("plain", 1, (short) 1)))
                    .all()
                    .get();
        }
        int hugeBytes = (int) (Runtime.getRuntime().maxMemory() / 150);
        try (var producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        server.bootstrap(),
                        "compression.type",
                        "zstd",
                        "buffer.memory",
                        4L * hugeBytes,
                        "max.request.size",
                        2 * hugeBytes),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>(
                        TOPIC, null, 100L + i, "a", Integer.toString(i), List.of(new RecordHeader("h", KEY))));
            }
            producer.send(new ProducerRecord<>(TOPIC, "deleted", null));
            producer.send(new ProducerRecord<>(TOPIC, "text", "not a number"));
            producer.send(new ProducerRecord<>(TOPIC, "huge", "0".repeat(hugeBytes)))
                    .get();
        }
        consumer = Consumer.builder(
                        server.bootstrap(),
                        Deserializer.string(),
                        Deserializer.ofBytes((topic, bytes) -> Integer.valueOf(new String(bytes, UTF_8))))
                .fetchMaxWait(Duration.ofSeconds(29))
                .apiTimeout(Duration.ofSeconds(20))
                .build();
    }

    @AfterAll
    static void stop() {
        consumer.close();
        server.close();
    }

    @Test
    void recordsAreFoundByHeader() {
        KeyHistory<String, Integer> first =
                consumer.byHeader(TOPIC, "h", KEY, HistoryOptions.forward().maxRecords(2));
        HistoryOptions rest = HistoryOptions.forward().from(first.position());

        assertThat(values(first)).containsExactly(0, 1);
        assertThat(first.records()).allMatch(record -> record.key().equals("a"));
        assertThat(values(consumer.byHeader(TOPIC, "h", KEY, rest))).containsExactly(2, 3, 4);
        assertThat(consumer.byHeader(TOPIC, "h", new byte[0], HistoryOptions.forward())
                        .records())
                .isEmpty();
        assertThatThrownBy(() -> consumer.history(TOPIC, KEY, rest)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> consumer.byHeader(TOPIC, "", KEY, HistoryOptions.forward()))
                .hasMessageContaining("the header's name");
        assertThatThrownBy(() -> consumer.byHeader(TOPIC, "other", KEY, HistoryOptions.forward()))
                .hasMessageContaining("key.index.headers");
    }

    @Test
    void waitEndsWhenAGroupHasPassedEveryRecord() throws Exception {
        TopicPartition first = new TopicPartition(TOPIC, 0);
        TopicPartition second = new TopicPartition("plain", 0);
        Map<TopicPartition, Long> written = Map.of(first, 3L, second, 0L);
        var waiting =
                CompletableFuture.runAsync(() -> consumer.awaitGroup("projection", written, Duration.ofSeconds(100)));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            admin.alterConsumerGroupOffsets(
                            "projection", Map.of(first, new OffsetAndMetadata(3), second, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            assertThatThrownBy(() -> consumer.awaitGroup("projection", written, Duration.ZERO))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("offset 3 of partition 0 of orders");
            assertThat(waiting).isNotDone();

            admin.alterConsumerGroupOffsets("projection", Map.of(first, new OffsetAndMetadata(4)))
                    .all()
                    .get();
        }

        waiting.get();
        consumer.awaitGroup("projection", written, Duration.ZERO);
        assertThatThrownBy(() -> consumer.awaitGroup("projection", Map.of(first, -1L), Duration.ZERO))
                .hasMessageContaining("the offset of orders-0 is -1");
    }

    /** The record of the key huge is too large for a response, and that of the key text is no number. */
    @Test
    void keysAreListedWhateverTheirValues() {
        KeyListPage<String, Integer> first =
                consumer.keys(TOPIC, KeyListOptions.all().limit(2));
        KeyListPage<String, Integer> rest =
                consumer.keys(TOPIC, KeyListOptions.all().after(first.next().orElseThrow()));

        assertThat(first.keys()).containsExactly("a", "huge");
        assertThat(first.latest()).isEmpty();
        assertThat(rest.keys()).containsExactly("text");
        assertThat(rest.next()).isEmpty();
        assertThat(consumer.keys(TOPIC, KeyListOptions.withPrefix(KEY).withLatest())
                        .latest())
                .map(ConsumerRecord::value)
                .containsExactly(4);
    }

    @Test
    void historyIsTypedAndContinuesInEitherDirection() {
        KeyHistory<String, Integer> first =
                consumer.history(TOPIC, KEY, HistoryOptions.forward().maxRecords(2));
        KeyHistory<String, Integer> rest =
                consumer.history(TOPIC, KEY, HistoryOptions.forward().from(first.position()));

        assertThat(values(first)).containsExactly(0, 1);
        assertThat(first.more()).isTrue();
        assertThat(values(rest)).containsExactly(2, 3, 4);
        assertThat(rest.version())
                .isPresent()
                .isEqualTo(consumer.last(TOPIC, KEY, 1).version());
        assertThat(rest.records().get(0)).satisfies(record -> {
            assertThat(record.key()).isEqualTo("a");
            assertThat(record.timestampMs()).isEqualTo(102);
            assertThat(record.headers().get(0).value()).isEqualTo(KEY);
        });
        assertThat(values(consumer.history(TOPIC, KEY, HistoryOptions.backward().from(first.position()))))
                .containsExactly(1, 0);
        assertThat(values(consumer.history(TOPIC, KEY, HistoryOptions.forward().fromTime(103))))
                .containsExactly(3, 4);
        assertThat(values(consumer.last(TOPIC, KEY, 3))).containsExactly(2, 3, 4);
    }

    @Test
    void latestTellsATombstoneFromAnAbsentKeyAndWaitsForNoFetch() {
        consumer.assign(List.of(new TopicPartition("plain", 0)));
        assertThat(consumer.position(new TopicPartition("plain", 0))).isZero();
        assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();

        var latest = consumer.latest(TOPIC, List.of("absent".getBytes(UTF_8), KEY, "deleted".getBytes(UTF_8)));

        assertThat(values(latest.get(0))).isEmpty();
        assertThat(values(latest.get(1))).containsExactly(4);
        assertThat(values(latest.get(2))).hasSize(1).containsOnlyNulls();
        assertThat(consumer.latest(TOPIC, List.of())).isEmpty();
    }

    @Test
    void deletedRecordsMakeAHistoryPartialAndAnOvertakenPositionHasNoVersion() throws Exception {
        Map<String, Object> address = Map.of("bootstrap.servers", server.bootstrap());
        try (Admin admin = Admin.create(address);
                var producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("cut", 1, (short) 1).configs(Map.of("key.index", "true"))))
                    .all()
                    .get();
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("cut", "a", Integer.toString(i)))
                        .get();
            }
            var first = consumer.history("cut", KEY, HistoryOptions.forward().maxRecords(1));
            admin.deleteRecords(Map.of(
                            new org.apache.kafka.common.TopicPartition("cut", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();

            var rest = consumer.history("cut", KEY, HistoryOptions.forward().from(first.position()));

            assertThat(first.partial()).isFalse();
            assertThat(rest.overtaken() && rest.partial()).isTrue();
            assertThat(rest.version()).isEmpty();
            assertThat(consumer.history("cut", KEY, HistoryOptions.forward()).partial())
                    .isTrue();
            assertThat(consumer.last("cut", KEY, 2).partial()).isTrue();
            assertThat(consumer.last("cut", KEY, 1).partial()).isFalse();
        }
    }

    @Test
    void failuresNameTheirCause() {
        assertThatThrownBy(() -> consumer.last("plain", KEY, 1))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll("plain", "key.index=true");
        assertThatThrownBy(() -> consumer.last("missing", KEY, 1))
                .isInstanceOf(UnknownTopicOrPartitionException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(() -> consumer.last(TOPIC, "text".getBytes(UTF_8), 1))
                .isInstanceOf(UnreadableRecordException.class);
        assertThatThrownBy(() -> consumer.last(TOPIC, "huge".getBytes(UTF_8), 1))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContainingAll("huge", TOPIC, "fetch it by offset");
        HistoryOptions foreign =
                HistoryOptions.forward().from(consumer.last(TOPIC, KEY, 1).position());
        assertThatThrownBy(() -> consumer.history(TOPIC, new byte[0], foreign)).hasMessageContaining("another key");
        assertThatThrownBy(() -> consumer.last(TOPIC, KEY, 0)).hasMessageContaining("maxRecords=0");
        assertThatThrownBy(() -> HistoryOptions.forward().fromTime(-5)).hasMessageContaining("timestampMs=-5");
    }

    private static List<Integer> values(KeyHistory<String, Integer> history) {
        return history.records().stream().map(ConsumerRecord::value).toList();
    }
}
