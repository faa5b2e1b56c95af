package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups whose pattern matches enough topics to be scanned. Records appear as topic@offset, without the topics' prefix. */
class ScannedPatternTest extends ConsumerFixture {
    private static final int TOPICS = 20;
    private static final RebalanceListener NO_LISTENER = new RebalanceListener() {};

    @TempDir
    static Path directory;

    private static BraidServer server;
    private static Admin admin;

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final String group = "g" + Uuid.randomUuid();
    private final String prefix = group + "-";
    private final List<String> read = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        server = BraidServer.start(
                directory,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "group.consumer.assignment.interval.ms",
                "0",
                "group.consumer.heartbeat.interval.ms",
                "100");
        admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    @Override
    String bootstrap() {
        return server.bootstrap();
    }

    @BeforeEach
    void createTopics() throws Exception {
        create(0, TOPICS);
    }

    private void create(int from, int to) throws Exception {
        admin.createTopics(IntStream.range(from, to)
                        .mapToObj(i -> new NewTopic(prefix + i, 1, (short) 1))
                        .toList())
                .all()
                .get();
    }

    private void delete(int topic) throws Exception {
        admin.deleteTopics(List.of(prefix + topic)).all().get();
    }

    private AclBinding denial(int topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, prefix + topic, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.DENY));
    }

    private TopicPartition at(int topic) {
        return new TopicPartition(prefix + topic, 0);
    }

    private void write(int... topics) {
        Arrays.stream(topics).forEach(topic -> write(at(topic)));
    }

    private void write(TopicPartition to) {
        try (var producer = Producer.builder(bootstrap(), Serializer.string(), Serializer.string())
                .build()) {
            producer.send(new ProducerRecord<>(to.topic(), to.partition(), "key", "value"))
                    .join();
        }
    }

    private ConsumerBuilder<String, String> member() {
        return builder()
                .group(group)
                .scanThreshold(TOPICS)
                .autoCommitInterval(SOON)
                .fetchMaxWait(SOON)
                .metrics(meters);
    }

    private Consumer<String, String> subscribed(ConsumerBuilder<String, String> builder) {
        Consumer<String, String> consumer = builder.build();
        consumer.subscribeMatching(prefix + "\\d+", NO_LISTENER);
        return consumer;
    }

    private void poll(Consumer<String, String> consumer) {
        consumer.poll(Duration.ofMillis(20)).forEach(record -> onRecord(record.topic(), record.offset()));
    }

    private void onRecord(String topic, long offset) {
        read.add(topic.substring(prefix.length()) + "@" + offset);
    }

    private void pollUntil(Consumer<String, String> consumer, BooleanSupplier condition) {
        await(
                () -> {
                    poll(consumer);
                    return condition.getAsBoolean();
                },
                () -> "the condition is false after " + read);
    }

    private static boolean scans(Consumer<?, ?> consumer) {
        return consumer.assignment().toString().contains(" of ");
    }

    private void expect(Consumer<String, String> consumer, String... records) {
        pollUntil(consumer, () -> !consumer.assignment().isEmpty() && read.size() >= records.length);
        pollUntil(consumer, consumer.markEnd());
        assertThat(read).containsExactlyInAnyOrder(records);
        read.clear();
    }

    private void awaitNoState(Consumer<String, String> consumer) {
        pollUntil(
                consumer,
                () -> meters.get("braid.consumer.partitions.tracked").gauge().value() == 0
                        && consumer.routing().topicCount() == 0);
    }

    private double surveys() {
        return meters.get("braid.consumer.scan.surveys").counter().count();
    }

    @Test
    void idleTopicsLeaveNoStateInTheConsumer() throws Exception {
        create(TOPICS, 9_000);
        admin.createTopics(List.of(new NewTopic(prefix + "other", 1, (short) 1)))
                .all()
                .get();
        write(0, 8_999);
        write(new TopicPartition(prefix + "other", 0));
        try (var consumer =
                subscribed(builder().group(group).autoCommitInterval(SOON).metrics(meters))) {
            expect(consumer, "0@0", "8999@0");
            assertThat(consumer.assignment().size()).isEqualTo(9_000);
            consumer.pause(List.of(at(7)));
            consumer.seek(at(0), 0);
            write(7);
            assertThat(consumer.position(at(8))).isZero();
            assertThat(consumer.paused()).isEqualTo(PartitionSet.of(at(7)));
            assertThatThrownBy(() -> consumer.seek(new TopicPartition(prefix + "other", 0), 0))
                    .hasMessageContaining("not assigned");
            expect(consumer, "0@0");
            consumer.resume(List.of(at(7)));
            expect(consumer, "7@0");
            awaitNoState(consumer);
            assertThat(surveys()).isZero();
            assertThatThrownBy(() -> admin.deleteConsumerGroupOffsets(group, Set.of(at(7)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        }
        admin.alterConsumerGroupOffsets(group, Map.of(at(8_999), new OffsetAndMetadata(0)))
                .all()
                .get();
        write(999);
        try (var consumer = subscribed(member())) {
            expect(consumer, "8999@0", "999@0");
        }
    }

    @Test
    void newTopicsPartitionsShardsAndViewsStartAtTheirFirstRecords() throws Exception {
        write(1);
        try (var consumer = subscribed(member().offsetReset(OffsetReset.latest()))) {
            expect(consumer);
            create(100, 101);
            admin.createPartitions(Map.of(prefix + 2, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            admin.createTopics(List.of(
                            new NewTopic(prefix + 101, Map.of(0, List.of(1))),
                            new NewTopic(prefix + 102, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            write(1, 100, 101, 102);
            write(new TopicPartition(prefix + 2, 1));
            expect(consumer, "1@1", "100@0", "101@0", "102@0", "2@0");

            admin.createTopics(List.of(new NewTopic(prefix + 200, Optional.empty(), Optional.empty())
                            .configs(Map.of("view.of", prefix + 100))))
                    .all()
                    .get();
            pollUntil(consumer, () -> !read.isEmpty());
            assertThat(read).singleElement().asString().startsWith("200@");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {TOPICS, 1_000})
    void newTopicStartsAtItsFirstRecordWithoutAResumePoint(int threshold) throws Exception {
        var member = member().offsetReset(OffsetReset.latest()).scanThreshold(threshold);
        write(1);
        try (var first = subscribed(member)) {
            expect(first);
        }
        // Another client's commit discards the resume points, as a restart does.
        admin.alterConsumerGroupOffsets(
                        group,
                        IntStream.range(2, TOPICS)
                                .boxed()
                                .collect(Collectors.toMap(this::at, i -> new OffsetAndMetadata(0))))
                .all()
                .get();
        delete(2);
        create(100, 101);
        write(100, 100);
        try (var second = subscribed(member)) {
            expect(second, "100@0", "100@1");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {TOPICS, 1_000})
    void explicitCommitAlsoStoresTheStartsOfOtherPartitions(int threshold) {
        var member =
                member().offsetReset(OffsetReset.latest()).autoCommit(false).scanThreshold(threshold);
        write(1, 2, 3);
        try (var withoutCommits = subscribed(member)) {
            expect(withoutCommits);
        }
        write(3);
        try (var first = subscribed(member)) {
            expect(first);
            write(1, 2);
            expect(first, "1@1", "2@1");
            first.commit(Map.of(at(1), new OffsetAndMetadata(2)));
        }
        write(3, 4);
        try (var second = subscribed(member)) {
            expect(second, "2@1", "3@2", "4@0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deny", "delete"})
    void runningGroupReadsANewTopicAfterLosingAnother(String loss) throws Exception {
        write(1);
        try (var consumer = subscribed(member().offsetReset(OffsetReset.latest()))) {
            expect(consumer);
            assertThat(scans(consumer)).isTrue();
            create(100, 101);
            write(100, 100);
            if (loss.equals("deny")) {
                admin.createAcls(List.of(denial(2))).all().get();
            } else {
                delete(2);
            }
            create(101, 102);
            write(1, 101);
            pollUntil(consumer, () -> scans(consumer) == loss.equals("delete"));
            expect(consumer, "1@1", "100@0", "100@1", "101@0");
        }
    }

    @Test
    void abortOfTheFirstTransactionReturnsToTheStart() {
        write(1);
        try (var consumer =
                subscribed(member().offsetReset(OffsetReset.latest()).autoCommit(false))) {
            expect(consumer);
            write(1);
            expect(consumer, "1@1");
            consumer.takeOffsets();
            consumer.seekToCommitted();
            expect(consumer, "1@1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "classic"})
    void kafkaConsumerReadsANewTopicFromItsFirstRecord(String protocol) throws Exception {
        write(1);
        try (var kafka = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap(),
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "metadata.max.age.ms",
                        200),
                new StringDeserializer(),
                new StringDeserializer())) {
            kafka.subscribe(java.util.regex.Pattern.compile(prefix + "\\d+"));
            await(() -> kafka.poll(SOON).isEmpty() && !kafka.assignment().isEmpty(), () -> "no assignment");
            create(100, 101);
            write(100);
            await(
                    () -> {
                        kafka.poll(SOON).forEach(record -> onRecord(record.topic(), record.offset()));
                        return !read.isEmpty();
                    },
                    () -> "no record");
            assertThat(read).containsExactly("100@0");
        }
    }

    @Test
    void nextMemberResumesWithoutASurvey() {
        write(1, 2);
        try (var first = subscribed(member())) {
            expect(first, "1@0", "2@0");
            first.pause(List.of(at(3)));
            write(3, 1);
            expect(first, "1@1");
        }
        write(2, 4);
        try (var second = subscribed(member())) {
            expect(second, "2@1", "3@0", "4@0");
            assertThat(surveys()).isZero();
        }
    }

    @Test
    void deletedAndRecreatedTopicsNeitherBlockCommitsNorInheritOffsets() throws Exception {
        write(1, 1, 2, 3, 3, 4, 5);
        try (var consumer = subscribed(member().autoCommit(false))) {
            expect(consumer, "1@0", "1@1", "2@0", "3@0", "3@1", "4@0", "5@0");
            consumer.pause(List.of(at(4)));
            for (int topic = 1; topic <= 4; topic++) {
                delete(topic);
            }
            create(1, 2);
            create(3, 4);
            write(1);
            expect(consumer, "1@0");
            consumer.commit();
            var committed = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(committed).containsOnlyKeys(at(1), at(5));
            assertThat(committed.get(at(1)).offset()).isOne();
            pollUntil(consumer, () -> consumer.paused().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "classic"})
    void kafkaConsumerJoinsAndLeavesAGroupThatStartedAtTheEnd(String protocol) {
        write(0);
        try (var consumer = subscribed(member().offsetReset(OffsetReset.latest()))) {
            expect(consumer);
            consumer.pause(consumer.assignment().toTopicPartitions());
            write(IntStream.range(0, TOPICS).toArray());
            Map<String, Object> config = new HashMap<>(
                    Map.of("bootstrap.servers", bootstrap(), "group.id", group, "group.protocol", protocol));
            if (protocol.equals("classic")) {
                config.put("heartbeat.interval.ms", 100);
            }
            try (var kafka = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                if (protocol.equals("classic")) {
                    kafka.subscribe(java.util.regex.Pattern.compile(prefix + "\\d+"));
                } else {
                    kafka.subscribe(new SubscriptionPattern(prefix + "\\d+"));
                }
                pollUntil(consumer, () -> {
                    kafka.poll(Duration.ofMillis(20)).forEach(record -> onRecord(record.topic(), record.offset()));
                    assertThat(scans(consumer) && !kafka.assignment().isEmpty()).isFalse();
                    return read.size() >= TOPICS && !kafka.assignment().isEmpty();
                });
            }
            pollUntil(consumer, () -> scans(consumer));
            expect(
                    consumer,
                    IntStream.range(0, TOPICS)
                            .mapToObj(i -> i == 0 ? "0@1" : i + "@0")
                            .toArray(String[]::new));
        }
    }

    @Test
    void growingPatternSwitchesToScansWithoutSkippingRecords() throws Exception {
        try (var consumer =
                subscribed(member().offsetReset(OffsetReset.latest()).scanThreshold(TOPICS + 1))) {
            expect(consumer);
            assertThat(scans(consumer)).isFalse();
            consumer.pause(List.of(at(1)));
            write(1);
            create(TOPICS, TOPICS + 1);
            pollUntil(consumer, () -> scans(consumer));
            expect(consumer, "1@0");
        }
    }

    @Test
    void deniedTopicIsReadOnlyOnceItIsAllowedAgain() throws Exception {
        var deny = denial(1);
        write(1, 2);
        admin.createAcls(List.of(deny)).all().get();
        try (var consumer = subscribed(member())) {
            expect(consumer, "2@0");
            assertThat(scans(consumer)).isFalse();
            admin.deleteAcls(List.of(deny.toFilter())).all().get();
            pollUntil(consumer, () -> scans(consumer));
            expect(consumer, "1@0");
        }
    }

    @Test
    void listenerCanPositionEveryPartitionBeforeItsFirstRecord() throws Exception {
        Set<TopicPartition> owned = new HashSet<>();
        write(1, 1);
        try (var consumer = member().build()) {
            consumer.subscribeMatching(prefix + ".*", new RebalanceListener() {
                @Override
                public void onAssigned(PartitionSet added) {
                    owned.addAll(added.toTopicPartitions());
                    added.toTopicPartitions().stream()
                            .filter(Set.of(at(1), at(100))::contains)
                            .forEach(partition -> consumer.seek(partition, 1));
                }

                @Override
                public void onRevoked(PartitionSet revoked) {
                    owned.removeAll(revoked.toTopicPartitions());
                }
            });
            expect(consumer, "1@1");
            create(100, 101);
            delete(2);
            write(100, 100);
            expect(consumer, "100@1");
            pollUntil(consumer, () -> !owned.contains(at(2)));
            assertThat(owned).hasSize(TOPICS).contains(at(100));
        }
        assertThat(owned).isEmpty();
    }

    @Test
    void membersDivideTheTopics() {
        try (var first = subscribed(member());
                var second = subscribed(member())) {
            pollUntil(first, () -> {
                poll(second);
                return scans(first) && scans(second);
            });
            assertThat(first.assignment().intersect(second.assignment()).isEmpty())
                    .isTrue();
            write(IntStream.range(0, TOPICS).toArray());
            pollUntil(second, second.markEnd());
            assertThat(read).hasSize(second.assignment().size());
            expect(first, IntStream.range(0, TOPICS).mapToObj(i -> i + "@0").toArray(String[]::new));
        }
    }

    @Test
    void transactionsCommitAndAbortPositions() {
        write(1, 2);
        try (var consumer = subscribed(member().autoCommit(false).isolation(IsolationLevel.READ_COMMITTED));
                var producer = Producer.builder(bootstrap(), Serializer.string(), Serializer.string())
                        .buildTransactional(group)) {
            expect(consumer, "1@0", "2@0");
            producer.begin();
            producer.sendOffsets(consumer.takeOffsets());
            producer.send(new ProducerRecord<>(prefix + 3, 0, "key", "committed"))
                    .join();
            producer.commit();
            expect(consumer, "3@0");
            producer.begin();
            producer.sendOffsets(consumer.takeOffsets());
            producer.send(new ProducerRecord<>(prefix + 4, 0, "key", "aborted")).join();
            producer.abort();
            consumer.seekToCommitted();
            expect(consumer, "3@0");
        }
    }
}
