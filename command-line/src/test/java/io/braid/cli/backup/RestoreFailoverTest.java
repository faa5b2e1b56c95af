package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the broker that drives a half-finished restore, which replaces a live topic. */
@Timeout(400)
@Tag("release")
class RestoreFailoverTest {
    private static final int RECORDS = 3000;

    @TempDir
    Path dir;

    @Test
    void anotherBrokerContinuesWithoutTheCommand() throws Exception {
        Path store = Files.createDirectory(dir.resolve("store"));
        try (var cluster = TestCluster.processes(dir.resolve("cluster"), 3, BackupSupport.settings(store))) {
            List<String> via = Stream.of(cluster.bootstrap().split(","))
                    .map(address -> " --bootstrap " + address)
                    .toList();
            cluster.createTopic("t", 3, Map.of("min.insync.replicas", "2"));
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                    new ByteArraySerializer(),
                    new ByteArraySerializer())) {
                for (int i = 0; i < RECORDS; i++) {
                    var unused = producer.send(record("t", i % 3, value(i)));
                }
            }
            braid("backup create" + via.get(0));
            braid("topics delete t" + via.get(0));
            braid("topics create t" + via.get(0));
            Path lastShard = Collections.max(BackupSupport.objects(store, "/shard-"));
            Files.move(lastShard, dir.resolve("hidden"));
            assertThat(BackupSupport.failure("topics restore t --replace" + via.get(0)))
                    .contains("does not exist");

            Files.move(dir.resolve("hidden"), lastShard);
            cluster.take(1).kill();

            String result = WAIT.atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(300))
                    .until(() -> braid("topics restores" + via.get(2)), line -> line.contains("state=done"));
            assertThat(Long.parseLong(result.strip().replaceAll(".* bytes=(\\d+).*", "$1")))
                    .as("the bytes of the second attempt")
                    .isLessThan(RECORDS * value(0).length() / 2);
            assertAllRecords(cluster.bootstrap());
        }
    }

    private static String value(long number) {
        return "x".repeat(3000) + number;
    }

    private static void assertAllRecords(String bootstrap) {
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(i -> new TopicPartition("t", i))
                    .toList());
            AtomicInteger count = new AtomicInteger();
            WAIT.until(() -> {
                var records = consumer.poll(Duration.ofMillis(100));
                records.forEach(one -> assertThat(one.value()).isEqualTo(value(3 * one.offset() + one.partition())));
                return count.addAndGet(records.count()) == RECORDS;
            });
        }
    }
}
