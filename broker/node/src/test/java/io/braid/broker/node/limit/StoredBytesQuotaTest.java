package io.braid.broker.node.limit;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limit on the total bytes stored in all topics that share a prefix, across brokers. */
@Timeout(300)
class StoredBytesQuotaTest {
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
    private static final int PARTITIONS = 12;
    private static final byte[] VALUE = new byte[10_000];

    @TempDir
    Path data;

    @Test
    void fullPrefixRejectsWritesUntilSpaceIsFreed() throws Exception {
        new Random(1).nextBytes(VALUE);
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3);
                Admin admin = cluster.admin();
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("shop.a", PARTITIONS, (short) 3),
                            new NewTopic("shop.b", PARTITIONS, (short) 3),
                            new NewTopic("other", PARTITIONS, (short) 3)))
                    .all()
                    .get();
            // 12 partitions of 10 KB each: no single broker leads that much, and all replicas together hold three
            // times as much.
            limit(admin, 200_000);
            fill(producer, "shop.a");
            fill(producer, "other");
            assertThat(write(producer, "shop.b", 0)).isEmpty();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                write(producer, "shop.b", partition, VALUE); // the last ones may already be rejected
            }

            String rejection = awaitLong("the prefix is full")
                    .pollInterval(WRITE_INTERVAL)
                    .until(() -> write(producer, "shop.b", 0), error -> !error.isEmpty());
            assertThat(rejection).contains("prefix shop. may store 200000 bytes", "quota stored_bytes");
            for (int partition = 0; partition < PARTITIONS; partition++) { // other brokers learn of it later
                int index = partition;
                awaitLong("partition " + index + " rejects writes")
                        .pollInterval(WRITE_INTERVAL)
                        .until(() -> !write(producer, "shop.a", index).isEmpty());
                assertThat(write(producer, "other", partition)).isEmpty();
            }

            admin.deleteTopics(List.of("shop.b")).all().get();
            awaitLong("the prefix accepts writes again")
                    .pollInterval(WRITE_INTERVAL)
                    .until(() -> write(producer, "shop.a", 0), String::isEmpty);

            // A broker counts its own writes immediately. One round can miss the write that is in flight.
            int accepted = 0;
            while (accepted < 10
                    && write(producer, "shop.a", 0, new byte[200_000]).isEmpty()) {
                accepted++;
            }
            assertThat(accepted).isLessThanOrEqualTo(2);
        }
    }

    private static void limit(Admin admin, double bytes) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("topic-prefix", "shop.")),
                        List.of(new ClientQuotaAlteration.Op("stored_bytes", bytes)))))
                .all()
                .get();
    }

    private static void fill(KafkaProducer<byte[], byte[]> producer, String topic) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, VALUE)).get();
        }
    }

    /** Writes a small record. Returns the error message, or an empty string on success. */
    private static String write(KafkaProducer<byte[], byte[]> producer, String topic, int partition) throws Exception {
        return write(producer, topic, partition, new byte[1]);
    }

    private static String write(KafkaProducer<byte[], byte[]> producer, String topic, int partition, byte[] value)
            throws Exception {
        try {
            producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
            return "";
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(PolicyViolationException.class);
            return e.getCause().getMessage();
        }
    }
}
