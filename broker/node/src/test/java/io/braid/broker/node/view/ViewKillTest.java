package io.braid.broker.node.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.ViewWorkload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills one of three brokers while a group reads a view of topics that are being written to. The broker has
 * unreplicated records, which it truncates when it restarts. The group must receive each record once, in the order of
 * its topic.
 */
@Timeout(180)
@Tag("release")
class ViewKillTest {
    private static final int TOPICS = 40;
    /** More records than the followers can have requested before they are suspended. */
    private static final int UNREPLICATED = 50;

    private static final TopicPartition PARTLY = new TopicPartition("devices.partly", 0);

    @TempDir
    Path data;

    @Test
    void groupLosesAndDuplicatesNothingWhenABrokerIsKilled() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                        TestCluster.processes(data, 3, "min.insync.replicas", "2", "shards.per.pool", "6");
                ViewWorkload records = new ViewWorkload(cluster, "all", "devices.")) {
            records.write(
                    1, IntStream.range(0, TOPICS).mapToObj(t -> "devices." + t).toList());
            cluster.createTopic(PARTLY.topic(), 1, Map.of());
            cluster.awaitInSync("all", 3);
            records.start(3);
            records.awaitMore(2_000);
            Map<TopicPartition, OffsetAndMetadata> committed = records.awaitCommitted();
            int victim = killWithUncommitted(cluster);
            records.awaitMore(4_000);
            cluster.start(victim);
            cluster.awaitInSync("all", 3);
            cluster.admin()
                    .electLeaders(ElectionType.PREFERRED, null)
                    .partitions()
                    .get();
            cluster.await("all", p -> p.replicas().get(0).equals(p.leader()));
            records.awaitMore(2_000);
            records.finish();
            List<String> left = read(cluster.bootstrap());
            assertThat(left).hasSizeLessThan(UNREPLICATED);
            assertThat(records.values(PARTLY)).isEqualTo(left);
            records.checkFrom(committed);
        }
    }

    /** Kills a broker that has appended records which no follower has, and returns its id. */
    private static int killWithUncommitted(TestCluster<NodeProcess> cluster) throws Exception {
        int victim = cluster.leader(PARTLY.topic());
        List<Integer> others = List.of(1 + victim % 3, 1 + (victim + 1) % 3);
        Properties client = new Properties();
        client.put("bootstrap.servers", cluster.bootstrap());
        client.put("acks", "1");
        client.put("enable.idempotence", "false");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.partitionsFor(PARTLY.topic());
            for (int other : others) {
                cluster.node(other).pause();
            }
            for (int i = 0; i < UNREPLICATED; i++) {
                byte[] value = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>(PARTLY.topic(), value)).get();
            }
        }
        cluster.take(victim).kill();
        for (int other : others) {
            cluster.node(other).resume();
        }
        return victim;
    }

    /** Returns the remaining records of the topic that the killed broker led. */
    private static List<String> read(String bootstrap) {
        Properties client = new Properties();
        client.put("bootstrap.servers", bootstrap);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTLY));
            consumer.seekToBeginning(List.of(PARTLY));
            long end = consumer.endOffsets(List.of(PARTLY)).get(PARTLY);
            while (consumer.position(PARTLY) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }
}
