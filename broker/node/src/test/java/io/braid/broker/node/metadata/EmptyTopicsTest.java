package io.braid.broker.node.metadata;

import static io.braid.broker.node.Waits.await;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A topic is deleted only after it has been empty for the time that its rule specifies. */
@Timeout(480)
class EmptyTopicsTest {
    @TempDir
    Path data;

    private static void rule(Admin admin, String name, String... settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        for (int i = 0; i < settings.length; i += 2) {
            changes.add(new AlterConfigOp(new ConfigEntry(settings[i], settings[i + 1]), AlterConfigOp.OpType.SET));
        }
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                .all()
                .get();
    }

    private static Map<String, Uuid> topics(Admin admin) throws Exception {
        Collection<TopicListing> all = admin.listTopics().listings().get();
        return all.stream().collect(Collectors.toMap(TopicListing::name, TopicListing::topicId));
    }

    private static void awaitTopics(Admin admin, String... names) {
        awaitLong("the topics are " + List.of(names)).until(() -> topics(admin).keySet(), Set.of(names)::equals);
    }

    @Test
    void topicThatStaysEmptyIsDeletedAndTopicWithRecordsIsKept() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer()) {
            admin.createTopics(List.of(
                            new NewTopic("temp.empty", 1, (short) 1),
                            new NewTopic("temp.wide", 40, (short) 1),
                            new NewTopic("temp.full", 40, (short) 1),
                            new NewTopic("temp.kept.empty", 1, (short) 1),
                            new NewTopic("other", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("temp.full", 7, null, new byte[10]))
                    .get();
            rule(admin, "temp.*", "empty.topic.retention.ms", "500");
            rule(admin, "temp.kept.*", "empty.topic.retention.ms", "-1");
            awaitTopics(admin, "temp.full", "temp.kept.empty", "other");

            admin.deleteRecords(Map.of(new TopicPartition("temp.full", 7), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            awaitTopics(admin, "temp.kept.empty", "other");
        }
    }

    /**
     * Writes the first record to each topic at about the time of its deletion, while brokers are killed. The rule
     * recreates deleted topics, and a topic that has a record must not be deleted.
     */
    @Test
    @Tag("release")
    void emptyTopicDeletionLosesNoAcknowledgedRecord() throws Exception {
        Random random = new Random(3);
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(data, 3, "auto.create.topics.enable", "false");
                KafkaProducer<byte[], byte[]> producer = producer(cluster.bootstrap())) {
            Admin admin = cluster.admin();
            rule(admin, "d.*", "auto.create.topics.enable", "true", "num.partitions", "3");
            rule(admin, "d.*", "empty.topic.retention.ms", "300");
            Map<String, Uuid> first = new HashMap<>();
            Map<String, Future<RecordMetadata>> sent = new HashMap<>();
            CompletableFuture<Void> kills = CompletableFuture.runAsync(() -> killTwo(cluster));
            for (int i = 0; i < 60 || !kills.isDone(); i++) {
                String name = "d." + i;
                create(admin, name).ifPresent(id -> first.put(name, id));
                String ripe = "d." + (i - 1 - random.nextInt(20));
                if (first.containsKey(ripe) && !sent.containsKey(ripe)) {
                    byte[] value = ripe.getBytes(StandardCharsets.UTF_8);
                    sent.put(ripe, producer.send(new ProducerRecord<>(ripe, random.nextInt(3), null, value)));
                }
                Thread.sleep(30); // leaves CPU time for a starting node
            }
            kills.get();
            for (Future<RecordMetadata> each : sent.values()) {
                each.get();
            }
            // Any broker may respond, and a restarted one can be behind: the assertions use the list that ended the
            // wait.
            Map<String, Uuid> now = await("only the topics with records remain: " + sent.keySet())
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> topics(admin), listed -> listed.keySet().equals(sent.keySet()));

            assertThat(read(cluster.bootstrap(), now.keySet())).containsExactlyInAnyOrderElementsOf(sent.keySet());
            assertThat(now.entrySet())
                    .as("some topics were recreated and some were not")
                    .anyMatch(each -> each.getValue().equals(first.get(each.getKey())))
                    .anyMatch(each -> !each.getValue().equals(first.get(each.getKey())));
        }
    }

    private static void killTwo(TestCluster<NodeProcess> cluster) {
        try {
            for (int victim = 1; victim <= 2; victim++) {
                cluster.take(victim).kill();
                cluster.start(victim);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Creates a topic and returns its id, or empty if an earlier attempt created it but its response was lost. */
    private static Optional<Uuid> create(Admin admin, String name) throws Exception {
        try {
            return Optional.of(admin.createTopics(List.of(new NewTopic(name, 3, (short) 3)))
                    .topicId(name)
                    .get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap);
        p.put("reconnect.backoff.max.ms", "100");
        p.put("retry.backoff.ms", "20");
        p.put("max.block.ms", "60000");
        return new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Returns the values of all records. */
    private static List<String> read(String bootstrap, Set<String> topics) {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap);
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(p, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = new ArrayList<>();
            topics.forEach(topic -> {
                for (int partition = 0; partition < 3; partition++) {
                    partitions.add(new TopicPartition(topic, partition));
                }
            });
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<String> values = new ArrayList<>();
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    values.add(new String(record.value(), StandardCharsets.UTF_8));
                }
            }
            return values;
        }
    }
}
