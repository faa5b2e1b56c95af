package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.Ports;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a power cut on a node under load: kills its process, then removes random pages that were not fsynced from
 * its logs. Use {@code -Dbraid.power.cuts=30} for more cuts and {@code -Dbraid.power.seed=N} for different ones.
 */
@Timeout(300)
class PowerCutTest {
    private static final int CUTS = Integer.getInteger("braid.power.cuts", 2);
    private static final long SEED = Long.getLong("braid.power.seed", 1);
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 24;

    @TempDir
    Path data;

    private final Random random = new Random(SEED);

    @Test
    void noAcknowledgedRecordIsLostByDefault() throws Exception {
        String[] settings = {"state.cache.bytes", "16384", "listeners", "PLAINTEXT://127.0.0.1:" + Ports.freePort()};
        String bootstrap = settings[3].replace("PLAINTEXT://", "");
        NodeProcess node = NodeProcess.start(data, settings);
        createTopic(bootstrap);
        Properties client = NumberedRecords.resilientClient(bootstrap);
        client.put("batch.size", "4096");
        client.put("linger.ms", "0");
        try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 10)) {
            records.start();
            int cuts = 0;
            while (cuts < CUTS) {
                records.awaitAcks(records.acks() + 2_000);
                node.kill();
                // The small cache seals segments often. A cut counts only if an active segment had fsynced entries.
                if (LogFilesOnDisk.cutPower(data, random) > 0) {
                    cuts++;
                }
                node = NodeProcess.start(data, settings);
            }
            records.awaitAcks(records.acks() + 1_000);
            records.finish();
            records.check(client);
        } finally {
            node.kill();
        }
    }

    @Test
    void onlyTheUnsyncedTailIsLostIfAcknowledgmentsDoNotWaitForFsync() throws Exception {
        for (int cut = 0; cut < (CUTS + 1) / 2; cut++) {
            cutInPageCacheMode(data.resolve("cut-" + cut));
        }
    }

    private void cutInPageCacheMode(Path at) throws Exception {
        int valueBytes = 2_000;
        String[] settings = {
            "shards.per.pool", "1", "listeners", "PLAINTEXT://127.0.0.1:" + Ports.freePort(), "flush", "replicated"
        };
        String bootstrap = settings[3].replace("PLAINTEXT://", "");
        NodeProcess node = NodeProcess.start(at, settings);
        createTopic(bootstrap);
        Properties client = NumberedRecords.resilientClient(bootstrap);
        List<NumberedRecords.Acked> acked;
        try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 0, valueBytes)) {
            records.start();
            records.awaitAcks(14_000); // 28 MB, so the background fsync, which runs every 16 MiB, covers part of it
            node.kill();
            acked = records.acked();
        }
        long forced = LogFilesOnDisk.cutPower(at, random);
        assertThat(forced).isPositive();
        node = NodeProcess.start(at, settings);
        try {
            List<List<Long>> survived = read(client);
            long count = survived.stream().mapToLong(List::size).sum();
            assertThat(count).as("fsynced records survive").isGreaterThan(forced / valueBytes / 2);
            for (List<Long> numbers : survived) {
                assertThat(numbers).isSorted().doesNotHaveDuplicates();
            }
            for (NumberedRecords.Acked one : acked) {
                List<Long> numbers = survived.get(one.partition());
                if (one.offset() < numbers.size()) {
                    assertThat(numbers.get((int) one.offset())).isEqualTo(one.number());
                }
            }
        } finally {
            node.kill();
        }
    }

    /** Returns the record numbers of each partition in offset order. Fails if an offset is missing. */
    private static List<List<Long>> read(Properties client) {
        List<List<Long>> numbers = new ArrayList<>();
        List<TopicPartition> all = new ArrayList<>();
        for (int p = 0; p < PARTITIONS; p++) {
            all.add(new TopicPartition(TOPIC, p));
            numbers.add(new ArrayList<>());
        }
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            long left = ends.values().stream().mapToLong(Long::longValue).sum();
            while (left > 0) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    List<Long> of = numbers.get(r.partition());
                    assertThat(r.offset())
                            .as("no offset gap in partition %d", r.partition())
                            .isEqualTo(of.size());
                    of.add(ByteBuffer.wrap(r.value()).getLong());
                    left--;
                }
            }
        }
        return numbers;
    }

    private static void createTopic(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
        }
    }
}
