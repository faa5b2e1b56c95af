package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scanned pattern depends only on the shards that hold its topics. */
class ScanOfflineShardTest {
    private final List<String> read = new ArrayList<>();

    @Test
    void offlineShardOfAnotherTopicNeitherBlocksTheEndNorHidesNewTopics(@TempDir Path directory) throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(directory, 3, "shards.per.pool", "1");
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.node(1).bootstrap()))) {
            String bootstrap = cluster.node(1).bootstrap();
            createAndWrite(admin, bootstrap, "device-old", 1);
            createAndWrite(admin, bootstrap, "unrelated", 3);
            admin.listConsumerGroupOffsets("alarms").all().get(); // creates the offsets topic
            cluster.stop(3);
            var member = Consumer.builder(bootstrap, Deserializer.string(), Deserializer.string())
                    .group("alarms")
                    .scanThreshold(1)
                    .fetchMaxWait(ConsumerFixture.SOON);
            try (var first = member.build()) {
                readToEnd(first);
            }
            createAndWrite(admin, bootstrap, "device-new", 1);
            try (var second = member.build()) {
                readToEnd(second);
            }
            assertThat(read).containsExactly("device-new");
        }
    }

    private static void createAndWrite(Admin admin, String bootstrap, String topic, int broker) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(broker)))))
                .all()
                .get();
        try (var producer = Producer.builder(bootstrap, Serializer.string(), Serializer.string())
                .build()) {
            producer.send(new ProducerRecord<>(topic, 0, "key", "value")).join();
        }
    }

    private void readToEnd(Consumer<String, String> consumer) {
        consumer.subscribeMatching("device-.*", new RebalanceListener() {});
        pollUntil(consumer, () -> !consumer.assignment().isEmpty());
        pollUntil(consumer, consumer.markEnd());
    }

    private void pollUntil(Consumer<String, String> consumer, BooleanSupplier condition) {
        ConsumerFixture.await(
                () -> {
                    consumer.poll(Duration.ofMillis(10)).forEach(record -> read.add(record.topic()));
                    return condition.getAsBoolean();
                },
                read::toString);
    }
}
