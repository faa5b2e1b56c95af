package io.braid.broker.node.view;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests views with Kafka's own clients. */
@Timeout(180)
class ViewsTest {
    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;
    private static KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(data, "group.initial.rebalance.delay.ms", "0");
        admin = node.admin();
        producer = node.producer("linger.ms", "0");
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        node.close();
    }

    // ---- fixture

    /** The origin and value of a record in a view. */
    private record Found(String topic, int partition, long offset, String value) {
        static Found of(ConsumerRecord<byte[], byte[]> record) {
            return new Found(
                    header(record, "braid.topic"),
                    Integer.parseInt(header(record, "braid.partition")),
                    Long.parseLong(header(record, "braid.offset")),
                    new String(record.value(), StandardCharsets.UTF_8));
        }

        private static String header(ConsumerRecord<byte[], byte[]> record, String key) {
            return new String(record.headers().lastHeader(key).value(), StandardCharsets.UTF_8);
        }
    }

    private static void createView(String name, String of, String... settings) throws Exception {
        Map<String, String> configs = new HashMap<>(Map.of("view.of", of));
        for (int i = 0; i < settings.length; i += 2) {
            configs.put(settings[i], settings[i + 1]);
        }
        create(new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs));
    }

    private static void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
    }

    private static void createTopic(String name, int partitions) throws Exception {
        // Some tests write timestamps of 1970, which retention would delete at its next check.
        create(new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(Map.of("retention.ms", "-1")));
    }

    private static long send(String topic, int partition, String value) throws Exception {
        return producer.send(new ProducerRecord<>(topic, partition, null, value.getBytes(StandardCharsets.UTF_8)))
                .get()
                .offset();
    }

    private static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, String view) {
        return consumer.partitionsFor(view).stream()
                .map(p -> new TopicPartition(view, p.partition()))
                .toList();
    }

    private static List<Found> readAll(String view, String... settings) {
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer(settings)) {
            consumer.assign(partitions(consumer, view));
            consumer.seekToBeginning(consumer.assignment());
            return readToEnd(consumer);
        }
    }

    private static List<Found> readToEnd(KafkaConsumer<byte[], byte[]> consumer) {
        List<Found> found = new ArrayList<>();
        poll(consumer, found, () -> isAtEnd(consumer));
        return found;
    }

    private static boolean isAtEnd(KafkaConsumer<?, ?> consumer) {
        return consumer.endOffsets(consumer.assignment()).entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private static void poll(KafkaConsumer<byte[], byte[]> consumer, List<Found> into, BooleanSupplier enough) {
        while (!enough.getAsBoolean()) {
            consumer.poll(Duration.ofMillis(20)).forEach(record -> into.add(Found.of(record)));
        }
    }

    /** Groups records by partition, because the order across partitions is undefined. */
    private static Map<String, List<Found>> byPartition(List<Found> found) {
        Map<String, List<Found>> all = new HashMap<>();
        found.forEach(each -> all.computeIfAbsent(each.topic() + "-" + each.partition(), key -> new ArrayList<>())
                .add(each));
        return all;
    }

    // ---- tests

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd", "snappy"})
    void deliversEveryRecordOnceInPartitionOrder(String codec) throws Exception {
        String prefix = "all-" + codec + ".";
        List<Found> sent = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> batching = node.producer("compression.type", codec, "linger.ms", "5")) {
            for (int t = 0; t < 40; t++) {
                createTopic(prefix + t, 2);
            }
            createView(codec + "-view", prefix);
            createTopic("elsewhere-" + codec, 1);
            for (int i = 0; i < 2000; i++) {
                String topic = prefix + i % 40;
                String value = "value " + i;
                for (String to : List.of(topic, "elsewhere-" + codec)) {
                    int partition = to.equals(topic) ? i / 40 % 2 : 0;
                    var unused = batching.send(
                            new ProducerRecord<>(to, partition, null, value.getBytes(StandardCharsets.UTF_8)));
                }
                sent.add(new Found(topic, i / 40 % 2, i / 80, value));
            }
        }
        assertThat(byPartition(readAll(codec + "-view"))).isEqualTo(byPartition(sent));
        assertThat(byPartition(readAll(codec + "-view", "max.partition.fetch.bytes", "300", "max.poll.records", "7")))
                .isEqualTo(byPartition(sent));
    }

    @Test
    void groupSharesAViewAndItsLagReachesZero() throws Exception {
        createView("shared", "share.");
        createTopic("share.1", 1);
        createTopic("not-shared", 1);
        List<KafkaConsumer<byte[], byte[]>> members = IntStream.range(0, 3)
                .mapToObj(i -> node.consumer("group.id", "sharing"))
                .toList();
        List<Found> found = new ArrayList<>();
        try {
            members.forEach(member -> member.subscribe(List.of("shared")));
            int partitions = admin.describeTopics(List.of("shared"))
                    .allTopicNames()
                    .get()
                    .get("shared")
                    .partitions()
                    .size();
            pollUntil(
                    "all partitions of the view are assigned",
                    members,
                    found,
                    () -> members.stream()
                                            .mapToInt(member ->
                                                    member.assignment().size())
                                            .sum()
                                    == partitions
                            && members.stream()
                                    .noneMatch(member -> member.assignment().isEmpty()));
            for (int i = 0; i < 50; i++) {
                send("share.1", 0, "a" + i);
                createTopic("share.new" + i, 1);
                send("share.new" + i, 0, "b" + i);
                send("not-shared", 0, "c");
            }
            pollUntil(
                    "all records are consumed and committed",
                    members,
                    found,
                    () -> found.size() >= 100 && lag("sharing", "shared") == 0);
            assertThat(found).doesNotHaveDuplicates().hasSize(100);
            assertThat(found)
                    .filteredOn(each -> each.topic().equals("share.1"))
                    .isSortedAccordingTo((a, b) -> Long.compare(a.offset(), b.offset()));
        } finally {
            members.forEach(KafkaConsumer::close);
        }
    }

    private static void pollUntil(
            String description,
            List<KafkaConsumer<byte[], byte[]>> members,
            List<Found> found,
            BooleanSupplier condition) {
        awaitLong(description).until(() -> {
            if (condition.getAsBoolean()) {
                return true;
            }
            for (KafkaConsumer<byte[], byte[]> member : members) {
                member.poll(Duration.ofMillis(10)).forEach(record -> found.add(Found.of(record)));
                member.commitSync();
            }
            return false;
        });
    }

    private static long lag(String group, String topic) {
        try (KafkaConsumer<byte[], byte[]> looking = node.consumer()) {
            Map<TopicPartition, Long> ends = looking.endOffsets(partitions(looking, topic));
            var committed = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            return ends.entrySet().stream()
                    .mapToLong(end -> end.getValue()
                            - (committed.containsKey(end.getKey())
                                    ? committed.get(end.getKey()).offset()
                                    : 0))
                    .sum();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void deletedTopicsLeaveTheView() throws Exception {
        createView("going", "go.");
        createTopic("go.1", 1);
        createTopic("go.2", 1);
        send("go.1", 0, "1");
        send("go.2", 0, "2");
        assertThat(readAll("going")).extracting(Found::value).containsExactlyInAnyOrder("1", "2");
        admin.deleteTopics(List.of("go.1")).all().get();
        assertThat(readAll("going")).extracting(Found::value).containsExactly("2");
    }

    @Test
    void onlyReadCommittedConsumersSkipAbortedTransactions() throws Exception {
        createView("transactions", "txn.");
        createTopic("txn.1", 1);
        createTopic("txn.2", 1);
        try (KafkaProducer<byte[], byte[]> first = node.producer("transactional.id", "first");
                KafkaProducer<byte[], byte[]> second = node.producer("transactional.id", "second")) {
            first.initTransactions();
            second.initTransactions();
            for (String end : List.of("committed", "aborted", "committed again")) {
                first.beginTransaction();
                for (String topic : List.of("txn.1", "txn.2")) {
                    first.send(new ProducerRecord<>(topic, end.getBytes(StandardCharsets.UTF_8)))
                            .get();
                }
                if (end.equals("aborted")) {
                    first.abortTransaction();
                } else {
                    first.commitTransaction();
                }
            }
            assertThat(awaitLong("the last commit has reached the shards")
                            .until(
                                    () -> readAll("transactions", "isolation.level", "read_committed"),
                                    committed -> committed.size() >= 4))
                    .extracting(Found::value)
                    .containsExactlyInAnyOrder("committed", "committed", "committed again", "committed again");
            assertThat(readAll("transactions")).hasSize(6);
            second.beginTransaction();
            second.send(new ProducerRecord<>("txn.1", "open".getBytes(StandardCharsets.UTF_8)))
                    .get();
            send("txn.1", 0, "behind");
            assertThat(readAll("transactions")).hasSize(8);
            try (KafkaConsumer<byte[], byte[]> consumer = node.consumer("isolation.level", "read_committed")) {
                consumer.assign(partitions(consumer, "transactions"));
                consumer.seekToBeginning(consumer.assignment());
                List<Found> found = new ArrayList<>();
                poll(consumer, found, () -> found.size() >= 4);
                consumer.poll(Duration.ofMillis(300)).forEach(record -> found.add(Found.of(record)));
                assertThat(found).hasSize(4);
                second.commitTransaction();
                poll(consumer, found, () -> found.size() >= 6);
                assertThat(found).extracting(Found::value).endsWith("open", "behind");
            }
        }
    }

    @Test
    void deletedRecordsAreNotDelivered() throws Exception {
        createView("trimmed", "trim.");
        createView("trimmed-raw", "trim.", "view.records", "as-stored");
        createTopic("trim.1", 1);
        createTopic("trim.2", 1);
        try (KafkaProducer<byte[], byte[]> batching = node.producer("linger.ms", "1000")) {
            for (int i = 0; i < 10; i++) {
                for (String topic : List.of("trim.1", "trim.2")) {
                    byte[] value = (topic + "/" + i).getBytes(StandardCharsets.UTF_8);
                    var unused = batching.send(new ProducerRecord<>(topic, 0, 1000L + i, null, value));
                }
            }
        }
        send("trim.1", 0, "trim.1/10");
        for (int start : new int[] {4, 10}) {
            admin.deleteRecords(Map.of(new TopicPartition("trim.1", 0), RecordsToDelete.beforeOffset(start)))
                    .all()
                    .get();
            List<String> left = new ArrayList<>();
            IntStream.rangeClosed(start, 10).forEach(i -> left.add("trim.1/" + i));
            assertThat(readAll("trimmed"))
                    .filteredOn(each -> each.topic().equals("trim.1"))
                    .extracting(Found::value)
                    .isEqualTo(left);
            assertThat(readAll("trimmed")).hasSize(left.size() + 10);
            assertThat(readValues("trimmed-raw"))
                    .containsAll(left)
                    .hasSize(left.size() + 10)
                    .doesNotContain("trim.1/" + (start - 1));
        }
        admin.deleteRecords(Map.of(new TopicPartition("trim.2", 0), RecordsToDelete.beforeOffset(7)))
                .all()
                .get();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            Map<TopicPartition, Long> fromStart = new HashMap<>();
            partitions(consumer, "trimmed").forEach(p -> fromStart.put(p, 0L));
            assertThat(consumer.offsetsForTimes(fromStart).values())
                    .filteredOn(found -> found != null)
                    .extracting(found -> found.timestamp())
                    .contains(1007L)
                    .allMatch(time -> time >= 1007);
        }
    }

    private static List<String> readValues(String view) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(partitions(consumer, view));
            consumer.seekToBeginning(consumer.assignment());
            while (!isAtEnd(consumer)) {
                consumer.poll(Duration.ofMillis(20))
                        .forEach(record -> values.add(new String(record.value(), StandardCharsets.UTF_8)));
            }
        }
        return values;
    }

    @Test
    void readCommittedEndOffsetIsTheLastStableOffset() throws Exception {
        createView("ends", "end.");
        createView("other-ends", "other-end.");
        createTopic("end.1", 3);
        createTopic("other-end.1", 3);
        try (KafkaProducer<byte[], byte[]> open = node.producer("transactional.id", "open");
                KafkaConsumer<byte[], byte[]> committed = node.consumer("isolation.level", "read_committed")) {
            for (int p = 0; p < 3; p++) {
                send("end.1", p, "before");
            }
            open.initTransactions();
            open.beginTransaction();
            for (int p = 0; p < 3; p++) {
                open.send(new ProducerRecord<>("end.1", p, null, new byte[1])).get();
                send("end.1", p, "behind");
                send("other-end.1", p, "other");
            }
            List<TopicPartition> view = partitions(committed, "ends");
            committed.assign(view);
            committed.seekToBeginning(view);
            List<Found> found = new ArrayList<>();
            poll(committed, found, () -> isAtEnd(committed));
            assertThat(found).extracting(Found::value).containsOnly("before").hasSize(3);
            assertThat(readAll("other-ends", "isolation.level", "read_committed"))
                    .hasSize(3);
            open.commitTransaction();
            poll(committed, found, () -> found.size() == 9 && isAtEnd(committed));
        }
    }

    @Test
    void batchesCanBeDeliveredAsStored() throws Exception {
        createView("as-stored", "raw.", "view.records", "as-stored");
        createTopic("raw.1", 1);
        try (KafkaProducer<byte[], byte[]> batching = node.producer("compression.type", "lz4", "linger.ms", "50");
                KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            for (int i = 0; i < 500; i++) {
                var unused = batching.send(new ProducerRecord<>("raw.1", new byte[] {(byte) i}));
            }
            batching.flush();
            consumer.assign(partitions(consumer, "as-stored"));
            consumer.seekToBeginning(consumer.assignment());
            List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
            while (found.size() < 500 || !isAtEnd(consumer)) {
                consumer.poll(Duration.ofMillis(20)).forEach(found::add);
            }
            assertThat(found).hasSize(500);
            for (int i = 0; i < 500; i++) {
                assertThat(found.get(i).value()).containsExactly((byte) i);
                assertThat(found.get(i).headers()).isEmpty();
            }
            assertThat(found).extracting(ConsumerRecord::offset).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void findsOffsetsByTime() throws Exception {
        createView("timed", "time.");
        createTopic("time.1", 1);
        for (long time : new long[] {1000, 3000, 2000}) {
            producer.send(new ProducerRecord<>("time.1", 0, time, null, new byte[] {1}))
                    .get();
        }
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            TopicPartition shard = partitions(consumer, "timed").stream()
                    .filter(p -> consumer.offsetsForTimes(Map.of(p, 0L)).get(p) != null)
                    .findFirst()
                    .orElseThrow();
            long first = consumer.offsetsForTimes(Map.of(shard, 0L)).get(shard).offset();
            var second = consumer.offsetsForTimes(Map.of(shard, 1001L)).get(shard);
            assertThat(second.offset()).isGreaterThan(first);
            assertThat(second.timestamp()).isEqualTo(3000);
            assertThat(consumer.offsetsForTimes(Map.of(shard, 3001L)).get(shard))
                    .isNull();
        }
    }

    @Test
    void unsupportedOperationsOnAViewAreRejected() throws Exception {
        createView("strict", "strict.");
        assertThatThrownBy(() -> send("strict", 0, "x"))
                .hasCauseInstanceOf(InvalidTopicException.class)
                .hasMessageContaining("is a view");
        TopicPartition first = new TopicPartition("strict", 0);
        assertThatThrownBy(() -> admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(-1)))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidTopicException.class);
        assertThatThrownBy(() -> admin.createPartitions(Map.of("strict", NewPartitions.increaseTo(500)))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidPartitionsException.class);
        assertThatThrownBy(() -> create(new NewTopic("counted", 7, (short) 1).configs(Map.of("view.of", "x"))))
                .hasCauseInstanceOf(InvalidPartitionsException.class);
        assertThatThrownBy(() -> create(
                        new NewTopic("strict.compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .hasCauseInstanceOf(PolicyViolationException.class);
    }
}
