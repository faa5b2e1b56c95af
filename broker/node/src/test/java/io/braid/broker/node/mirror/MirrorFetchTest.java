package io.braid.broker.node.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.fetch.LinkFetchLimits;
import io.braid.broker.node.Limit;
import io.braid.broker.node.MirrorFixture;
import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.controller.MetadataVersion;
import io.braid.image.config.TopicScope;
import io.braid.protocol.memory.MemoryShare;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a link's fetcher copies records from a live source. */
class MirrorFetchTest extends MirrorFixture {

    @BeforeAll
    static void startNodes(@TempDir Path data) throws Exception {
        useDefaultNodes(data);
    }

    @Test
    void copyHasTheSameRecordsAndLogStart() throws Exception {
        TopicPartition partition = new TopicPartition("same.a", 0);
        createAtSource(partition.topic(), 1, Map.of());
        try (KafkaProducer<String, String> producer =
                producer(Map.of("transactional.id", "same", "compression.type", "lz4", "linger.ms", 1000))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, partition, 10);
            producer.commitTransaction();
            Waits.await("the marker").until(() -> offset(sourceAdmin, partition, OffsetSpec.latest()) == 11);
            deleteAtSource(partition, 4);

            createLink("same");
            awaitTopics("same", 1);
            producer.beginTransaction();
            send(producer, partition, 5);
            producer.abortTransaction();
        }

        awaitOffset(partition, OffsetSpec.latest(), 17);
        assertThat(read(target, partition, "read_committed")).hasSize(6);
        assertThat(read(target, partition, "read_uncommitted"))
                .hasSize(11)
                .isEqualTo(read(source, partition, "read_uncommitted"));
        deleteAtSource(partition, 13);
        awaitOffset(partition, OffsetSpec.earliest(), 13);
    }

    @Test
    void recordsThatLostTheirCommitMarkersAtLevel10StayCommitted(@TempDir Path data) throws Exception {
        TopicPartition compacted = new TopicPartition("old.compacted", 0);
        TopicPartition formerly = new TopicPartition("old.formerly", 0);
        List<TopicPartition> both = List.of(compacted, formerly);
        // Both topics were compacted after committed transactions with the keys a and b, and an aborted one.
        ReleasedData.unpack("metadata-version-10-markerless.zip", data);
        try (TestNode old = TestNode.start(data, "log.cleaner.backoff.ms", "50");
                Admin admin = old.admin();
                KafkaProducer<byte[], byte[]> active = old.producer("transactional.id", "active")) {
            active.initTransactions();
            AlterConfigOp keep = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
            AlterConfigOp delete =
                    new AlterConfigOp(new ConfigEntry("cleanup.policy", "delete"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, formerly.topic()), List.of(keep, delete)))
                    .all()
                    .get();
            FeatureUpdate upgrade = new FeatureUpdate(MetadataVersion.LATEST, FeatureUpdate.UpgradeType.UPGRADE);
            admin.updateFeatures(Map.of(MetadataVersion.FEATURE, upgrade), new UpdateFeaturesOptions())
                    .all()
                    .get();

            alter(AlterMirrorRequest.create("old", old.bootstrap(), Map.of(), List.of("old."), 0));
            awaitTopics("old", 2);
            transact(active, both, "d", false);
            transact(active, both, "e", true);

            for (TopicPartition one : both) {
                awaitOffset(one, OffsetSpec.latest(), 10);
                assertThat(read(target, one, "read_committed")).hasSize(3).isEqualTo(read(old, one, "read_committed"));
            }
            promote("old", false);
            alter(AlterMirrorRequest.delete("old"));
        }
    }

    @Test
    void promotionChecksEmptyAndFilledPartitionsAcrossPages() throws Exception {
        createAtSource("pages.a", 4_100, Map.of());
        createAtSource("pages.b", 1, Map.of());
        createLink("pages");
        awaitTopics("pages", 2);
        TopicPartition filled = new TopicPartition("pages.a", 2_500);
        TopicPartition deleted = new TopicPartition("pages.b", 0);
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            send(producer, deleted, 1);
        }
        awaitOffset(deleted, OffsetSpec.latest(), 1);
        sourceAdmin.deleteTopics(List.of("pages.b")).all().get();
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            send(producer, filled, 3);
        }

        long id = alter(AlterMirrorRequest.promote("pages", TopicScope.ALL, false))
                .promotionId();

        Waits.await("the promotion reaches the deleted topic")
                .until(() -> status("pages").activity().driver().stream()
                        .anyMatch(driver ->
                                driver.waitingFor().getOrDefault(id, "").contains("pages.b-0 cannot catch up")));
        awaitOffset(filled, OffsetSpec.latest(), 3); // the deleted topic is reported even while others lag
        targetAdmin.deleteTopics(List.of("pages.b")).all().get();
        Waits.await("the promotion is done")
                .until(() -> status("pages").promotion(id).orElseThrow().done());
        alter(AlterMirrorRequest.delete("pages"));
    }

    @Test
    void pausedLinkReportsItsLagAndResumes() throws Exception {
        TopicPartition partition = new TopicPartition("pause.a", 0);
        createAtSource(partition.topic(), 1, Map.of());
        createLink("pause");
        awaitTopics("pause", 1);
        alter(AlterMirrorRequest.pause("pause"));
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            send(producer, partition, 7);
        }

        Waits.await("the lag").until(() -> status("pause").activity().totals().lagRecords() == 7);
        assertThat(offset(targetAdmin, partition, OffsetSpec.latest())).isZero();
        alter(AlterMirrorRequest.resume("pause"));
        awaitOffset(partition, OffsetSpec.latest(), 7);
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Mirrored partitions that a broker fetches at a time, for all links",
            value = LinkFetchLimits.ACTIVE_PARTITIONS,
            unit = "partitions",
            error = "The partitions take turns")
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Responses from the sources of all links, up to 1/32 of the direct memory",
            value = MemoryShare.MIRROR_FETCHES_MIB << 20,
            unit = "bytes",
            error = "Fetches wait")
    void partitionsBeyondTheShareOfALinkTakeTurns() throws Exception {
        int links = 10;
        int partitions = LinkFetchLimits.ACTIVE_PARTITIONS / links + 100;
        createAtSource("many.a", partitions, Map.of());
        String value = "v".repeat((MemoryShare.MIRROR_FETCHES_MIB << 20) / links / partitions + 100);
        try (KafkaProducer<String, String> producer = producer(Map.of("batch.size", 0))) {
            for (int i = 0; i < partitions; i++) {
                var unused = producer.send(new ProducerRecord<>("many.a", i, "key", value));
            }
        }
        IntStream.range(1, links).forEach(i -> createLink("idle" + i));

        createLink("many");

        Waits.await("all partitions are copied").until(() -> {
            MirrorActivity.Totals totals = status("many").activity().totals();
            assertThat(totals.activePartitions()).isLessThanOrEqualTo(LinkFetchLimits.ACTIVE_PARTITIONS / links);
            return totals.copiedRecords() == partitions;
        });
        IntStream.range(1, links).forEach(i -> alter(AlterMirrorRequest.delete("idle" + i)));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", source.bootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, TopicPartition to, int count) {
        for (int i = 0; i < count; i++) {
            var unused = producer.send(new ProducerRecord<>(to.topic(), to.partition(), "key" + i, "value" + i));
        }
        producer.flush();
    }

    private static void transact(
            KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions, String key, boolean commit) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        producer.beginTransaction();
        for (TopicPartition to : partitions) {
            var unused = producer.send(new ProducerRecord<>(to.topic(), to.partition(), bytes, bytes));
        }
        producer.flush();
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private static void deleteAtSource(TopicPartition partition, long before) throws Exception {
        sourceAdmin
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before)))
                .all()
                .get();
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void awaitOffset(TopicPartition partition, OffsetSpec which, long expected) {
        Waits.await("offset " + expected).until(() -> offset(targetAdmin, partition, which) == expected);
    }

    private static List<String> read(TestNode node, TopicPartition partition, String isolation) {
        List<String> found = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", node.bootstrap(), "isolation.level", isolation, "fetch.max.wait.ms", 10);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(20))
                        .forEach(one -> found.add(one.offset() + " " + one.timestamp() + " " + one.value()));
            }
        }
        return found;
    }
}
