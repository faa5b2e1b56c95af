package io.braid.broker.node.group;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a node while groups of both protocols commit continuously. No committed offset may regress, and the
 * groups must recover without intervention. Use {@code -Dbraid.kill.groups=20 -Dbraid.kill.members=5} for a large run.
 */
@Timeout(600)
class GroupKillTest {
    private static final int ROUNDS = Integer.getInteger("braid.kill.rounds", 2);
    private static final int GROUPS = Integer.getInteger("braid.kill.groups", 4);
    private static final int MEMBERS = Integer.getInteger("braid.kill.members", 2);
    private static final int PARTITIONS = 10;
    private static final int COMMITS_PER_ROUND = 40;
    private static final String TOPIC = "t";

    @TempDir
    Path data;

    private final Map<String, AtomicLong> given = new ConcurrentHashMap<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, AtomicLong> commits = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Exception> failed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean stop = new AtomicBoolean();

    @Test
    void noCommittedOffsetRegressesAndTheGroupsRecover() throws Exception {
        int port = Ports.freePort();
        String[] settings = {"listeners", "PLAINTEXT://127.0.0.1:" + port, "group.initial.rebalance.delay.ms", "0"};
        Properties client = new Properties();
        client.put("bootstrap.servers", "127.0.0.1:" + port);
        client.put("reconnect.backoff.max.ms", "100");
        NodeProcess node = NodeProcess.start(data, settings);
        List<Thread> members = new ArrayList<>();
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            for (int g = 0; g < GROUPS; g++) {
                for (int m = 0; m < MEMBERS; m++) {
                    members.add(member(client, "g" + g, g % 2 == 0 ? "classic" : "consumer"));
                }
            }
            for (int round = 0; round < ROUNDS; round++) {
                awaitCommits();
                node.kill();
                Map<String, Long> before = new HashMap<>(acknowledged);
                node = NodeProcess.start(data, settings);
                check(admin, before);
            }
            awaitCommits();
        } finally {
            stop.set(true);
            for (Thread member : members) {
                member.join();
            }
            node.kill();
        }
        assertThat(failed).isEmpty();
    }

    private Thread member(Properties base, String group, String protocol) {
        Properties p = new Properties();
        p.putAll(base);
        p.put("group.id", group);
        p.put("group.protocol", protocol);
        p.put("enable.auto.commit", "false");
        p.put("auto.offset.reset", "earliest");
        Thread thread = new Thread(() -> {
            try (KafkaConsumer<byte[], byte[]> consumer =
                    new KafkaConsumer<>(p, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(TOPIC));
                while (!stop.get()) {
                    consumer.poll(Duration.ofMillis(50));
                    commit(consumer, group);
                }
            } catch (RuntimeException e) {
                if (!stop.get()) {
                    failed.add(e);
                }
            }
        });
        thread.start();
        return thread;
    }

    private void commit(KafkaConsumer<byte[], byte[]> consumer, String group) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TopicPartition tp : consumer.assignment()) {
            long next = given.computeIfAbsent(group + "/" + tp.partition(), key -> new AtomicLong())
                    .incrementAndGet();
            offsets.put(tp, new OffsetAndMetadata(next));
        }
        if (offsets.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(offsets, Duration.ofSeconds(5));
            offsets.forEach(
                    (tp, offset) -> acknowledged.merge(group + "/" + tp.partition(), offset.offset(), Math::max));
            commits.computeIfAbsent(group, key -> new AtomicLong()).incrementAndGet();
        } catch (CommitFailedException | RetriableException e) {
            // The member has left the group or the node is down; the next poll recovers.
        }
    }

    /** Waits until every group has committed for every partition and has completed another round of commits. */
    private void awaitCommits() {
        Map<String, Long> from = new HashMap<>();
        commits.forEach((group, count) -> from.put(group, count.get()));
        await("every group has committed again, starting from " + from).until(() -> {
            assertThat(failed).isEmpty();
            return commits.size() == GROUPS
                    && acknowledged.size() == GROUPS * PARTITIONS
                    && commits.entrySet().stream()
                            .allMatch(one ->
                                    one.getValue().get() >= from.getOrDefault(one.getKey(), 0L) + COMMITS_PER_ROUND);
        });
    }

    private static void check(Admin admin, Map<String, Long> before) throws Exception {
        for (int g = 0; g < GROUPS; g++) {
            String group = "g" + g;
            Map<TopicPartition, OffsetAndMetadata> now = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get(60, TimeUnit.SECONDS);
            for (int p = 0; p < PARTITIONS; p++) {
                assertThat(now.get(new TopicPartition(TOPIC, p)).offset())
                        .as("%s/%s", group, p)
                        .isGreaterThanOrEqualTo(before.get(group + "/" + p));
            }
        }
    }
}
