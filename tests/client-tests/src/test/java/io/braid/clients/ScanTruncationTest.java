package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scanning groups receive the records that replace those that an unclean election has lost. */
class ScanTruncationTest {
    private static final String TOPIC = "lossy";

    private final Map<Consumer<String, String>, List<String>> read = new LinkedHashMap<>();

    @Test
    void scansReturnToThePointOfDivergence(@TempDir Path directory) throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(directory, 3, "shards.per.pool", "3");
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "1"))))
                    .all()
                    .get();
            try {
                for (boolean commits : List.of(true, false)) {
                    member(cluster, commits).subscribe(List.of(TOPIC));
                    member(cluster, commits).subscribeMatching("loss.*", new RebalanceListener() {});
                }
                deliver(cluster, "kept");
                cluster.stop(2);
                deliver(cluster, "lost");
                cluster.stop(1);
                cluster.start(2);
                Awaitility.await()
                        .atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .until(() -> {
                            admin.electLeaders(ElectionType.UNCLEAN, Set.of(new TopicPartition(TOPIC, 0)))
                                    .partitions()
                                    .get();
                            return admin.describeTopics(List.of(TOPIC))
                                            .allTopicNames()
                                            .get()
                                            .get(TOPIC)
                                            .partitions()
                                            .get(0)
                                            .leader()
                                            .id()
                                    == 2;
                        });
                deliver(cluster, "replacement");
                assertThat(read.values()).containsOnly(List.of("kept@0", "lost@1", "replacement@1"));
            } finally {
                read.keySet().forEach(consumer -> consumer.close(Duration.ZERO));
            }
        }
    }

    private Consumer<String, String> member(TestCluster<TestNode> cluster, boolean commits) {
        var consumer = Consumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .group("group-" + read.size())
                .offsetReset(OffsetReset.earliest())
                .scanThreshold(1)
                .autoCommit(commits)
                .autoCommitInterval(ConsumerFixture.SOON)
                .build();
        read.put(consumer, new ArrayList<>());
        return consumer;
    }

    private void deliver(TestCluster<TestNode> cluster, String value) {
        try (var producer = Producer.builder(cluster.bootstrap(), Serializer.string(), Serializer.string())
                .build()) {
            producer.send(new ProducerRecord<>(TOPIC, 0, "key", value)).join();
        }
        ConsumerFixture.await(
                () -> {
                    read.forEach((consumer, values) -> consumer.poll(Duration.ofMillis(10))
                            .forEach(record -> values.add(record.value() + "@" + record.offset())));
                    return read.values().stream()
                            .allMatch(values -> values.toString().contains(value));
                },
                read.values()::toString);
    }
}
