package io.braid.broker.node.queue;

import static io.braid.broker.node.RawShareMember.ACCEPT;
import static io.braid.broker.node.RawShareMember.SESSIONLESS;
import static io.braid.broker.node.RawShareMember.acquired;
import static io.braid.broker.node.RawShareMember.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.RawShareMember.Acquired;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.node.gateway.GatewayTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share consumers reach the queues of three leaders through one gateway. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShareGatewayTest {
    private static final int PARTITIONS = 6;

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        Stream<String> settings = Stream.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "errors.deadletterqueue.auto.create.topics.enable",
                "true");
        cluster = TestCluster.inThisJvm(
                data, 3, Stream.concat(GatewayTest.GATEWAYS.stream(), settings).toArray(String[]::new));
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        cluster.close();
    }

    /** Creates a topic, and a group of the same name whose locks do not expire during a test. */
    private static Uuid queue(String name) throws Exception {
        configure(admin, ConfigResource.Type.GROUP, name, "share.auto.offset.reset", "earliest");
        configure(admin, ConfigResource.Type.GROUP, name, "share.record.lock.duration.ms", "600000");
        cluster.createTopic(name, PARTITIONS, Map.of());
        assertThat(cluster.awaitInSync(name, 3).stream().map(p -> p.leader().id()))
                .contains(1, 2, 3);
        cluster.awaitLatestMetadata();
        return cluster.describe(name).topicId();
    }

    private static void produce(String topic, int from, int to) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(GatewayTest.client(cluster.gateway(1)))) {
            for (int i = from; i < to; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k", "v" + i));
            }
        }
    }

    @Test
    void recordLimitHoldsAcrossLeadersAndSurplusIsNotCountedAsDelivered() throws Exception {
        try (var member = new RawShareMember(cluster.gateway(1), "exact", "m", queue("exact"), PARTITIONS)) {
            produce("exact", 0, 120);

            List<Acquired> all = new ArrayList<>();
            for (int i = 0; all.size() < 120; i++) {
                // A minimum size makes the gateway query all leaders concurrently.
                List<Acquired> next =
                        acquired(member.call(member.request(SESSIONLESS, 7).setMinBytes(i % 3)));
                assertThat(next).hasSizeLessThanOrEqualTo(7);
                all.addAll(next);
            }

            assertThat(all).doesNotHaveDuplicates().allMatch(record -> record.deliveryCount() == 1);
        }
    }

    @Test
    void parkedFetchEndsForARecordOfAnyLeaderAndForAnAcknowledgement() throws Exception {
        Uuid topic = queue("parked");
        try (var member = new RawShareMember(cluster.gateway(1), "parked", "m", topic, PARTITIONS)) {
            for (int i = 0; i < PARTITIONS; i++) {
                member.connection.send(ApiKeys.SHARE_FETCH, 2, member.request(i, 5));
                produce("parked", i, i + 1);
                assertThat(acquired(member.connection.receive(ApiKeys.SHARE_FETCH, 2)))
                        .containsExactly(new Acquired(i, 0, 1));
            }

            member.connection.send(ApiKeys.SHARE_FETCH, 2, member.request(PARTITIONS, 5));
            member.connection.send(
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    2,
                    RawShareMember.acknowledgementOf("parked", topic, new Acquired(0, 0, 1), ACCEPT));
            assertThat(acquired(member.connection.receive(ApiKeys.SHARE_FETCH, 2)))
                    .isEmpty();
            member.connection.receive(ApiKeys.SHARE_ACKNOWLEDGE, 2);
        }
        try (var other = new RawShareMember(cluster.gateway(2), "parked", "other", topic, PARTITIONS)) {
            for (int i = 1; i < PARTITIONS; i++) {
                assertThat(other.fetch(SESSIONLESS, 1))
                        .singleElement()
                        .matches(record -> record.partition() > 0 && record.deliveryCount() == 2);
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // stops a node
    void everyRejectedRecordBecomesOneDeadLetterAcrossAFailover() throws Exception {
        // The topic is created with one partition, so two of the leaders write to another broker.
        configure(admin, ConfigResource.Type.GROUP, "jobs", "errors.deadletterqueue.topic.name", "dlq.jobs");
        configure(admin, ConfigResource.Type.GROUP, "jobs", "errors.deadletterqueue.copy.record.enable", "true");
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "dlq.jobs", PatternType.LITERAL),
                        new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                .all()
                .get();
        queue("jobs");
        // The failover can fail an acknowledgement, and its records then wait for their locks to expire.
        configure(admin, ConfigResource.Type.GROUP, "jobs", "share.record.lock.duration.ms", "15000");
        cluster.awaitLatestMetadata();
        Properties settings = GatewayTest.client(cluster.gateway(1));
        settings.remove("auto.offset.reset");
        settings.putAll(
                Map.of("group.id", "jobs", "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", "50"));
        List<String> letters = new ArrayList<>();
        try (KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(settings);
                KafkaConsumer<byte[], byte[]> reader = cluster.node(1).consumer("allow.auto.create.topics", "false")) {
            worker.subscribe(List.of("jobs"));
            reader.assign(List.of(new TopicPartition("dlq.jobs", 0)));
            IntSupplier rejectAndCount = () -> {
                worker.poll(Duration.ofMillis(50))
                        .forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
                reader.poll(Duration.ofMillis(20))
                        .forEach(letter -> letters.add(new String(letter.value(), StandardCharsets.UTF_8)));
                return Set.copyOf(letters).size();
            };
            produce("jobs", 0, 60);
            Waits.await("all leaders write dead letters").until(() -> rejectAndCount.getAsInt() == 60);
            produce("jobs", 60, 120);
            Waits.await("more dead letters arrive").until(() -> rejectAndCount.getAsInt() > 60);

            cluster.take(3).close();

            produce("jobs", 120, 180);
            Waits.await("the new leaders continue").until(() -> rejectAndCount.getAsInt() == 180);
        }
        assertThat(letters).doesNotHaveDuplicates();
    }
}
