package io.braid.broker.node.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's share consumer while partitions move. Two brokers lead three shards, so only some moves change the broker. */
@Timeout(120)
class QueueMoveTest {
    private static final int ROUNDS = 4;
    private static final int PER_ROUND = 10;

    private static TestCluster<TestNode> cluster;
    private static TestMoves moves;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        cluster = TestCluster.inThisJvm(
                data,
                2,
                "shards.per.pool",
                "3",
                "offsets.topic.num.partitions",
                "1",
                "group.share.min.heartbeat.interval.ms",
                "100",
                "group.share.heartbeat.interval.ms",
                "100");
        moves = new TestMoves(cluster.node(1));
        admin = cluster.node(1).admin();
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyRecordFinishesOnceWhileItsPartitionCircles(boolean view) throws Exception {
        String name = "jobs-" + view;
        String topic = view ? name + ".a" : name;
        String dead = "dlq." + name;
        create(new NewTopic(topic, 1, (short) 2));
        create(new NewTopic(dead, 1, (short) 2).configs(Map.of("errors.deadletterqueue.group.enable", "true")));
        if (view) {
            create(new NewTopic(name, Optional.empty(), Optional.of((short) 2))
                    .configs(Map.of("view.of", name + ".", "view.reordering.enable", "true")));
        }
        configure(name, "share.auto.offset.reset", "earliest");
        configure(name, "share.ordering", "key");
        configure(name, "errors.deadletterqueue.topic.name", dead);

        try (var producer = cluster.node(1).producer();
                var worker = worker(name)) {
            for (int round = 0; round < ROUNDS; round++) {
                List<Integer> values = IntStream.range(round * PER_ROUND, (round + 1) * PER_ROUND)
                        .boxed()
                        .toList();
                // The fetch that waits during an even round's move has to follow it. Odd rounds move a backlog.
                if (round % 2 == 0) {
                    moves.move(topic, 0);
                }
                for (int value : values) {
                    producer.send(new ProducerRecord<>(topic, new byte[] {1}, new byte[] {(byte) value}))
                            .get();
                }
                if (round % 2 == 1) {
                    moves.move(topic, 0);
                    moves.move(dead, 0);
                }
                assertThat(work(worker, values.get(PER_ROUND - 1))).isEqualTo(values);
            }
        }
        assertThat(deadLetters(dead)).containsExactlyInAnyOrder("0@0", "0@10", "0@20", "0@30");
        if (!view) {
            administerDuringMoves(name);
        }
    }

    private static void administerDuringMoves(String name) throws Exception {
        TopicPartition partition = new TopicPartition(name, 0);
        Waits.await("the last dead letter is confirmed")
                .until(() -> startOffsets(name).equals(Map.of(partition, 40L)));
        moves.start(name, 0);
        admin.alterShareGroupOffsets(name, Map.of(partition, 7L)).all().get();
        moves.awaitState(name, 0, now -> !now.isActive());
        assertThat(startOffsets(name)).isEqualTo(Map.of(partition, 7L));
        moves.start(name, 0);
        admin.deleteShareGroupOffsets(name, Set.of(name)).all().get();
        moves.awaitState(name, 0, now -> !now.isActive());
        assertThat(startOffsets(name)).isEmpty();
    }

    private static Map<TopicPartition, Long> startOffsets(String group) throws Exception {
        return admin
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().startOffset()));
    }

    /** Rejects the first record of a round and accepts the others. Returns the values whose outcomes were confirmed. */
    private static List<Integer> work(KafkaShareConsumer<byte[], byte[]> worker, int last) {
        List<Integer> confirmed = new ArrayList<>();
        Waits.await("record " + last).pollInterval(Duration.ofMillis(1)).until(() -> {
            List<Integer> values = new ArrayList<>();
            for (var record : worker.poll(Duration.ofMillis(200))) {
                int value = record.value()[0];
                values.add(value);
                worker.acknowledge(record, value % PER_ROUND == 0 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
            }
            if (worker.commitSync().values().stream().allMatch(Optional::isEmpty)) {
                confirmed.addAll(values);
            }
            return confirmed.contains(last);
        });
        return confirmed;
    }

    /** Returns the source partition and offset of each dead letter. */
    private static List<String> deadLetters(String topic) {
        List<String> sources = new ArrayList<>();
        try (var consumer = cluster.node(1).consumer()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Waits.await("the dead letters").until(() -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(letter -> sources.add(header(letter, "partition") + "@" + header(letter, "offset")));
                return sources.size() >= ROUNDS;
            });
        }
        return sources;
    }

    private static String header(ConsumerRecord<byte[], byte[]> letter, String name) {
        return new String(letter.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    private static KafkaShareConsumer<byte[], byte[]> worker(String name) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                cluster.node(1).bootstrap(),
                "group.id",
                name,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                "100");
        var worker = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        worker.subscribe(List.of(name));
        return worker;
    }

    private static void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
        Waits.await("the metadata of " + topic.name())
                .until(() -> moves.image().topic(topic.name()).isPresent());
    }

    private static void configure(String group, String key, String value) throws Exception {
        RawShareMember.configure(admin, ConfigResource.Type.GROUP, group, key, value);
    }
}
