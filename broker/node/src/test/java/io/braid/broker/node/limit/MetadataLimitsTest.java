package io.braid.broker.node.limit;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.STATE;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.Ports;
import io.braid.broker.node.RawConnection;
import io.braid.controller.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exceeds the limits on metadata and on the state of partitions, on a node with a small heap. */
@Timeout(300)
class MetadataLimitsTest {
    @TempDir
    static Path data;

    private static NodeProcess node;
    private static int port;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        port = Ports.freePort();
        String bootstrap = "127.0.0.1:" + port;
        node = NodeProcess.startWithHeap(
                "256m",
                data,
                "listeners",
                "PLAINTEXT://" + bootstrap,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS",
                "metadata.max.heap.percent",
                "1",
                "state.cache.heap.percent",
                "1",
                "shards.per.pool",
                "1");
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        create(List.of(topic("kept", 1)));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Topics, configs, users, quotas and ACLs (tenants' topics and configs may use 90% of the limit)",
            setting = "metadata.max.heap.percent",
            error = "`POLICY_VIOLATION`")
    void metadataStopsGrowingAndCanStillBeDeleted() throws Exception {
        List<String> names = new ArrayList<>();
        Throwable failure = null;
        for (int size = 1_000; size > 0; size = failure == null ? size : size / 10) {
            List<NewTopic> more = IntStream.range(names.size(), names.size() + size)
                    .mapToObj(i -> topic("fill-".repeat(25) + i, 1))
                    .toList();
            failure = catchThrowable(() -> create(more));
            if (failure == null) {
                more.forEach(topic -> names.add(topic.name()));
            }
        }

        assertThat(failure)
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("metadata.max.heap.percent");
        assertThatThrownBy(() -> set("kept", "leader.replication.throttled.replicas", "0:1,".repeat(200) + "0:1"))
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThatThrownBy(() -> create(List.of(topic("kept", 1)))).hasCauseInstanceOf(TopicExistsException.class);
        admin.createAcls(List.of(acl("User:tenant", "*"))).all().get();
        admin.deleteTopics(names).all().get();
        create(List.of(topic("after", 1)));
    }

    @Test
    @Limit(
            kind = STATE,
            of =
                    "Partitions with open transactions, at 200 bytes per transaction and partition; at least 5,000. Mirror links pause a partition that would open one beyond half of the limit",
            value = 50,
            unit = "% of the state cache",
            error = "`POLICY_VIOLATION` for a transaction's first write to a partition")
    void transactionInTooManyPartitionsIsRejectedUntilItEnds() throws Exception {
        int partitions = 8_000; // half of 1 % of the heap holds about 6,700
        create(List.of(topic("wide", partitions)));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + port, "transactional.id", "wide", "batch.size", 128);
        try (Producer<byte[], byte[]> producer =
                        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                RawConnection connection = new RawConnection(port)) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() -> {
                        for (int partition = 0; partition < partitions; partition++) {
                            var unused = producer.send(new ProducerRecord<>("wide", partition, null, new byte[1]));
                        }
                        producer.commitTransaction();
                    })
                    .hasRootCauseInstanceOf(PolicyViolationException.class)
                    .hasStackTraceContaining("partitions with open transactions");
            awaitWrite(connection, "kept");
            producer.abortTransaction();
            // The coordinator responds before the markers have released the partitions.
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                producer.beginTransaction();
                try {
                    producer.send(new ProducerRecord<>("wide", partitions - 1, null, new byte[1]))
                            .get();
                    return true;
                } catch (ExecutionException e) {
                    assertThat(e).hasCauseInstanceOf(PolicyViolationException.class);
                    producer.abortTransaction();
                    return false;
                }
            });
            producer.commitTransaction();
        }
    }

    @Test
    @Limit(kind = INPUT, of = "Partitions of a topic", setting = "max.topic.partitions", error = "`INVALID_PARTITIONS`")
    void topicWithTooManyPartitionsIsRejected() {
        assertRejected(
                () -> create(List.of(topic("huge", 1_000_001))),
                InvalidPartitionsException.class,
                "max.topic.partitions");
    }

    @Test
    @Limit(kind = INPUT, of = "ACLs in one request", value = Limits.MAX_ACLS_PER_REQUEST, error = "`INVALID_REQUEST`")
    void tooManyAclsAtOnceAreRejected() {
        assertRejected(
                () -> createAcls(Limits.MAX_ACLS_PER_REQUEST + 1, i -> acl("User:" + i, "*")),
                InvalidRequestException.class,
                "" + Limits.MAX_ACLS_PER_REQUEST);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Hosts in the ACLs of one principal on one resource",
            value = Limits.MAX_ACL_HOSTS,
            error = "`INVALID_REQUEST`")
    void tooManyHostsAreRejected() {
        assertRejected(
                () -> createAcls(Limits.MAX_ACL_HOSTS + 1, i -> acl("User:many", "10.0." + i / 250 + "." + i % 250)),
                InvalidRequestException.class,
                "" + Limits.MAX_ACL_HOSTS);
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Length of a config value",
            value = Limits.MAX_CONFIG_VALUE,
            unit = "bytes",
            error = "`INVALID_CONFIG`")
    void listThatGrowsTooLongIsRejected() throws Exception {
        String key = "leader.replication.throttled.replicas";
        create(List.of(topic("appended", 1)));
        set("appended", key, replicas(0));

        assertRejected(
                () -> alter("appended", key, replicas(1), AlterConfigOp.OpType.APPEND),
                InvalidConfigurationException.class,
                "" + Limits.MAX_CONFIG_VALUE);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Cached and unflushed state of partitions and producers",
            setting = "state.cache.heap.percent",
            error = "No error; the rest is on disk. Writes wait up to 10 s for a slow flush, then fail with"
                    + " `REQUEST_TIMED_OUT`")
    void producersBeyondTheCacheAreRemembered() throws Exception {
        int partitions = 1_000;
        int producers = 70; // 1 % of the heap holds fewer than 60,000 rows
        create(List.of(topic("shared", partitions)));
        try (RawConnection connection = new RawConnection(port)) {
            awaitWrite(connection, "shared");
            for (long id = 0; id < producers; id++) {
                MemoryRecords records = MemoryRecords.withIdempotentRecords(
                        Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]));
                assertThat(write(connection, "shared", 0, partitions, records))
                        .allMatch(partition -> partition.errorCode() == 0);
            }
        }

        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(i -> new TopicPartition("shared", i))
                .toList();
        assertThat(admin.describeProducers(all).all().get().values().stream()
                        .mapToInt(state -> state.activeProducers().size())
                        .sum())
                .isEqualTo(partitions * producers);
    }

    @Test
    @Limit(
            kind = STATE,
            of =
                    "Total state: metadata, coordinators, fetch sessions and the state cache (unless set, at most 56 % minus 24 MiB)",
            setting = "state.max.heap.percent",
            error = "The cache shrinks; then the error for the kind of state that would grow")
    void oneKindOfStateShrinksTheLimitOfAnother(@TempDir Path other) throws Exception {
        int second = Ports.freePort();
        try (NodeProcess small = NodeProcess.startWithHeap(
                        "256m",
                        other,
                        "listeners",
                        "PLAINTEXT://127.0.0.1:" + second,
                        "state.max.heap.percent",
                        "1",
                        "metadata.max.heap.percent",
                        "1",
                        "shards.per.pool",
                        "1");
                Admin client = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + second));
                RawConnection connection = new RawConnection(second)) {
            client.createTopics(List.of(topic("wide", 30_000))).all().get();
            awaitWrite(connection, "wide");
            // Even the cache's guaranteed share exceeds the total. Alone, the topics below would fit.
            write(connection, "wide", 0, 30_000);
            List<NewTopic> more = IntStream.range(0, 18_000)
                    .mapToObj(i -> topic("more-" + i, 1))
                    .toList();
            Throwable failure = awaitLong("the broker has counted the partitions")
                    .until(
                            () -> catchThrowable(
                                    () -> client.createTopics(more, new CreateTopicsOptions().validateOnly(true))
                                            .all()
                                            .get()),
                            Objects::nonNull);

            assertThat(failure)
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("state.max.heap.percent");
            assertThat(write(connection, "wide", 0, 1).get(0).errorCode()).isZero();
            assertThat(small.isAlive()).isTrue();
        }
    }

    private static String replicas(int broker) {
        return String.join(
                ",", IntStream.range(0, 4_000).mapToObj(i -> i + ":" + broker).toList());
    }

    private static void assertRejected(Callable<?> request, Class<? extends Exception> error, String message) {
        assertThatThrownBy(request::call).hasCauseInstanceOf(error).hasMessageContaining(message);
        assertThat(admin.describeTopics(List.of("kept")).allTopicNames()).succeedsWithin(Duration.ofMinutes(1));
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    private static Void create(List<NewTopic> topics) throws Exception {
        return admin.createTopics(topics).all().get();
    }

    private static Void createAcls(int count, IntFunction<AclBinding> acl) throws Exception {
        return admin.createAcls(IntStream.range(0, count).mapToObj(acl).toList())
                .all()
                .get();
    }

    private static void set(String topic, String key, String value) throws Exception {
        alter(topic, key, value, AlterConfigOp.OpType.SET);
    }

    private static Void alter(String topic, String key, String value, AlterConfigOp.OpType operation) throws Exception {
        return admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), operation))))
                .all()
                .get();
    }

    private static AclBinding acl(String principal, String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "kept", PatternType.LITERAL),
                new AccessControlEntry(principal, host, AclOperation.WRITE, AclPermissionType.DENY));
    }

    private static void awaitWrite(RawConnection connection, String topic) {
        awaitLong(topic + " accepts writes")
                .pollInterval(Duration.ofMillis(50))
                .until(() -> write(connection, topic, 0, 1).get(0).errorCode() == 0);
    }

    private static List<PartitionProduceResponse> write(RawConnection connection, String topic, int from, int count)
            throws Exception {
        return write(
                connection,
                topic,
                from,
                count,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
    }

    private static List<PartitionProduceResponse> write(
            RawConnection connection, String topic, int from, int count, MemoryRecords records) throws Exception {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(IntStream.range(from, from + count)
                                .mapToObj(i -> new ProduceRequestData.PartitionProduceData()
                                        .setIndex(i)
                                        .setRecords(records))
                                .toList()));
        connection.send(ApiKeys.PRODUCE, 9, request);
        ProduceResponseData response = connection.receive(ApiKeys.PRODUCE, 9);
        return response.responses().iterator().next().partitionResponses();
    }
}
