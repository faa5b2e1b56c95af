package io.braid.broker.node.queue;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.gateway.GatewayTest;
import io.braid.broker.share.QueueStateTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Administers share groups with kafka-clients, through the gateway of one of three nodes. */
@Timeout(180)
class ShareGroupAdminTest {
    private static final int PARTITIONS = 6;

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.inThisJvm(
                data,
                3,
                "listeners",
                "PLAINTEXT://127.0.0.1:{kafka},GATE://127.0.0.1:{gateway}",
                "listener.name.gate.gateway",
                "true",
                "shards.per.pool",
                "3",
                "offsets.topic.num.partitions",
                "3",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        admin = Admin.create(client());
        cluster.createTopic("jobs", PARTITIONS, Map.of());
        cluster.awaitInSync("jobs", 3);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(client())) {
            for (int i = 0; i < 3 * PARTITIONS; i++) {
                producer.send(new ProducerRecord<>("jobs", i % PARTITIONS, "k", "v"))
                        .get();
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        cluster.close();
    }

    @Test
    void groupIsResetConsumedAndDeleted() throws Exception {
        reset("workers", "jobs", 1).get();
        assertThat(offsets("workers").values())
                .hasSize(PARTITIONS)
                .allMatch(info -> info.startOffset() == 1 && info.lag().orElseThrow() == 2);

        Properties settings = client();
        settings.remove("auto.offset.reset");
        settings.put("group.id", "workers");
        try (KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(settings)) {
            worker.subscribe(List.of("jobs"));
            awaitLong("the backlog is consumed").until(() -> {
                worker.poll(Duration.ofMillis(100));
                return offsets("workers").values().stream()
                        .allMatch(info -> info.startOffset() == 3 && info.lag().orElseThrow() == 0);
            });
            assertThat(describe("workers").get().members())
                    .singleElement()
                    .matches(member -> member.assignment().topicPartitions().size() == PARTITIONS);
            assertFails(reset("workers", "jobs", 0), Errors.NON_EMPTY_GROUP);
            assertFails(admin.deleteShareGroups(List.of("workers")).all(), Errors.NON_EMPTY_GROUP);
        }
        awaitLong("the worker has left")
                .until(() -> describe("workers").get().members().isEmpty());
        assertThat(admin.listGroups(ListGroupsOptions.forShareGroups()).all().get())
                .anyMatch(group -> group.groupId().equals("workers"));

        admin.deleteShareGroups(List.of("workers")).all().get();
        assertThat(offsets("workers")).isEmpty();
        assertFails(describe("workers"), Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void changesAffectOnlyTheNamedTopicsThatTheCallerMayRead() throws Exception {
        reset("partial", "jobs", 0).get();
        cluster.createTopic("secret", PARTITIONS, Map.of("cleanup.policy", "compact"));
        cluster.awaitInSync("secret", 3); // a reset waits only briefly for the shards of a new pool
        cluster.awaitLatestMetadata();
        reset("partial", "secret", 0).get();
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL),
                        new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                .all()
                .get();
        cluster.awaitLatestMetadata();

        assertFails(reset("partial", "secret", 0), Errors.TOPIC_AUTHORIZATION_FAILED);
        assertFails(reset("partial", "missing", 0), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertFails(reset("partial", "jobs", -5), Errors.OFFSET_OUT_OF_RANGE);
        assertFails(
                admin.deleteShareGroupOffsets("partial", Set.of("secret")).all(), Errors.TOPIC_AUTHORIZATION_FAILED);
        admin.deleteShareGroupOffsets("partial", Set.of("jobs")).all().get();

        assertThat(offsets("partial").keySet())
                .hasSize(PARTITIONS)
                .allMatch(partition -> partition.topic().equals("secret"));
    }

    @Test
    void groupIdHasOneType() throws Exception {
        var commit = Map.of(new TopicPartition("jobs", 0), new OffsetAndMetadata(1));
        admin.alterConsumerGroupOffsets("readers", commit).all().get();
        reset("sharers", "jobs", 0).get();

        assertFails(reset("readers", "jobs", 0), Errors.GROUP_ID_NOT_FOUND);
        assertFails(admin.alterConsumerGroupOffsets("sharers", commit).all(), Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void stateTopicCanBeFetchedButIsInNoView() throws Exception {
        reset("stored", "jobs", 0).get();
        admin.createTopics(List.of(new NewTopic("underscores", Optional.empty(), Optional.empty())
                        .configs(Map.of("view.of", "_"))))
                .all()
                .get();
        cluster.awaitLatestMetadata();

        assertThat(countRecords(QueueStateTopic.NAME)).isPositive();
        assertThat(countRecords("underscores")).isZero();
    }

    private static int countRecords(String topic) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(client())) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            int count = 0;
            while (ends.keySet().stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                count += consumer.poll(Duration.ofMillis(100)).count();
            }
            return count;
        }
    }

    private static Properties client() {
        return GatewayTest.client(cluster.gateway(1));
    }

    private static Future<Void> reset(String group, String topic, long offset) {
        return admin.alterShareGroupOffsets(
                        group,
                        IntStream.range(0, PARTITIONS)
                                .boxed()
                                .collect(Collectors.toMap(
                                        partition -> new TopicPartition(topic, partition), partition -> offset)))
                .all();
    }

    private static Future<ShareGroupDescription> describe(String group) {
        return admin.describeShareGroups(List.of(group)).describedGroups().get(group);
    }

    private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(String group) throws Exception {
        return admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get();
    }

    private static void assertFails(Future<?> result, Errors error) {
        assertThatThrownBy(result::get).hasCauseInstanceOf(error.exception().getClass());
    }
}
