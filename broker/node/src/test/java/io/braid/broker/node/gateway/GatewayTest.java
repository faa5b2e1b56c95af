package io.braid.broker.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.group.streams.StreamsRequests;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.DescribeShardsRequest;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import io.braid.protocol.watch.WatchApi;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real clients connect only to the gateway of one of three nodes, and use the partitions, groups and transactions of
 * all three.
 */
@Timeout(180)
public class GatewayTest {
    public static final List<String> GATEWAYS = List.of(
            "listeners",
            "PLAINTEXT://127.0.0.1:{kafka},GATE://127.0.0.1:{gateway}",
            "listener.name.gate.gateway",
            "true",
            "group.initial.rebalance.delay.ms",
            "0",
            "group.streams.initial.rebalance.delay.ms",
            "0",
            "group.streams.assignment.interval.ms",
            "0");
    private static final int PARTITIONS = 24;

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.inThisJvm(data, 3, GATEWAYS.toArray(String[]::new));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    public static Properties client(String bootstrap) {
        Properties client = new Properties();
        client.put("bootstrap.servers", bootstrap);
        client.put("key.serializer", StringSerializer.class.getName());
        client.put("value.serializer", StringSerializer.class.getName());
        client.put("key.deserializer", StringDeserializer.class.getName());
        client.put("value.deserializer", StringDeserializer.class.getName());
        client.put("auto.offset.reset", "earliest");
        return client;
    }

    private static Properties clientOfGateway(int node) {
        return client(cluster.gateway(node));
    }

    private static void topic(String name) throws Exception {
        cluster.createTopic(name, PARTITIONS, Map.of());
        assertThat(cluster.awaitInSync(name, 3).stream().map(p -> p.leader().id()))
                .as("leaders")
                .contains(1, 2, 3);
    }

    private static void produce(Properties client, String topic, int records) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(client)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k", "v" + i)));
            }
            for (Future<RecordMetadata> one : sent) {
                one.get();
            }
        }
    }

    private static List<String> values(int records) {
        return IntStream.range(0, records).mapToObj(i -> "v" + i).toList();
    }

    @Test
    void clusterAppearsAsTheSingleNodeThatTheClientConnectsTo() throws Exception {
        topic("one-node");
        for (int node = 1; node <= 3; node++) {
            try (Admin admin = Admin.create(clientOfGateway(node))) {
                List<Node> nodes = List.copyOf(admin.describeCluster().nodes().get());
                assertThat(nodes).hasSize(1);
                assertThat(nodes.get(0).host() + ":" + nodes.get(0).port()).isEqualTo(cluster.gateway(node));
                assertThat(nodes.get(0).id()).isEqualTo(1);
                TopicDescription topic = admin.describeTopics(List.of("one-node"))
                        .allTopicNames()
                        .get()
                        .get("one-node");
                assertThat(topic.partitions()).hasSize(PARTITIONS).allSatisfy(p -> {
                    assertThat(p.leader()).isEqualTo(nodes.get(0));
                    assertThat(p.replicas()).hasSize(3);
                    assertThat(p.isr()).hasSize(3).contains(p.leader());
                });
            }
        }
    }

    @Test
    void recordsOfAllLeadersAreWrittenAndRead() throws Exception {
        topic("records");
        produce(clientOfGateway(1), "records", 1000);
        Set<String> read = new HashSet<>();
        Map<Integer, Long> next = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(clientOfGateway(2))) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition("records", p))
                    .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            while (read.size() < 1000) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(record.offset()).isEqualTo(next.getOrDefault(record.partition(), 0L));
                    next.put(record.partition(), record.offset() + 1);
                    read.add(record.value());
                }
            }
            assertThat(consumer.endOffsets(all).values().stream()
                            .mapToLong(o -> o)
                            .sum())
                    .isEqualTo(1000);
        }
        assertThat(read).containsAll(values(1000));
        try (Admin admin = Admin.create(clientOfGateway(3))) {
            Map<TopicPartition, OffsetSpec> latest = IntStream.range(0, PARTITIONS)
                    .boxed()
                    .collect(Collectors.toMap(p -> new TopicPartition("records", p), p -> OffsetSpec.latest()));
            assertThat(admin.listOffsets(latest).all().get().values().stream()
                            .mapToLong(found -> found.offset())
                            .sum())
                    .isEqualTo(1000);
        }
    }

    @Test
    void groupsOfBothProtocolsWorkWithAnyCoordinator() throws Exception {
        topic("groups");
        produce(clientOfGateway(2), "groups", 240);
        for (String protocol : List.of("classic", "consumer")) {
            for (int i = 0; i < 6; i++) { // enough groups for every broker to coordinate some
                Properties client = clientOfGateway(1 + i % 3);
                client.put("group.id", protocol + i);
                client.put("group.protocol", protocol);
                Set<String> read = new HashSet<>();
                try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(client)) {
                    consumer.subscribe(List.of("groups"));
                    while (read.size() < 240) {
                        consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(record.value()));
                    }
                    consumer.commitSync();
                }
                try (Admin direct = Admin.create(client(cluster.bootstrap()))) {
                    long committed = direct
                            .listConsumerGroupOffsets(protocol + i)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values()
                            .stream()
                            .mapToLong(offset -> offset.offset())
                            .sum();
                    assertThat(committed).isEqualTo(240);
                }
            }
        }
    }

    @Test
    void streamsGroupGetsItsTopicsAndCommitsInTransactions() throws Exception {
        cluster.createTopic("app-lines", 2, Map.of());
        TopicPartition lines = new TopicPartition("app-lines", 0);
        String gateway = cluster.gateway(1);
        Properties transactional = clientOfGateway(2);
        transactional.put("transactional.id", "app");
        try (RawConnection member = new RawConnection(Integer.parseInt(gateway.substring(gateway.indexOf(':') + 1)));
                Admin admin = Admin.create(clientOfGateway(3));
                KafkaProducer<String, String> producer = new KafkaProducer<>(transactional)) {
            admin.listStreamsGroupOffsets(Map.of("app", new ListStreamsGroupOffsetsSpec()))
                    .all()
                    .get(); // finds the coordinator
            int epoch = Waits.await("the member has all tasks")
                    .until(
                            () -> streamsHeartbeat(
                                    member, StreamsRequests.join("a", StreamsRequests.wordCount("app-"))),
                            response -> response.activeTasks() != null
                                    && response.activeTasks().size() == 2)
                    .memberEpoch();
            StreamsGroupDescription group = admin.describeStreamsGroups(
                            List.of("app"), new DescribeStreamsGroupsOptions().includeTopologyDescription(true))
                    .all()
                    .get()
                    .get("app");
            assertThat(group.topologyDescriptionStatus().name()).isEqualTo("NOT_STORED");
            assertThat(group.assignorName()).contains("sticky");
            assertThat(group.groupState()).isEqualTo(GroupState.STABLE);
            assertThat(group.subtopologies())
                    .filteredOn(subtopology -> subtopology.subtopologyId().equals("1"))
                    .singleElement()
                    .satisfies(counting -> assertThat(counting.stateChangelogTopics()
                                    .get("app-counts")
                                    .partitions())
                            .isEqualTo(2));
            assertThat(admin.listGroups(ListGroupsOptions.forStreamsGroups())
                            .all()
                            .get())
                    .extracting(GroupListing::groupId)
                    .containsExactly("app");

            // A new process id raises the epoch, but the member keeps its tasks.
            assertThat(streamsHeartbeat(member, StreamsRequests.beat("a", epoch).setProcessId("b"))
                            .memberEpoch())
                    .isGreaterThan(epoch);
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(lines, new OffsetAndMetadata(7)), groupMetadata(epoch));
            producer.commitTransaction();
            assertThatThrownBy(() -> admin.deleteStreamsGroupOffsets("app", Set.of(lines))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
            assertThatThrownBy(() ->
                            admin.deleteStreamsGroups(List.of("app")).all().get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
            producer.beginTransaction();
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(
                            Map.of(lines, new OffsetAndMetadata(9)), groupMetadata(epoch - 1)))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();

            streamsHeartbeat(member, StreamsRequests.beat("a", -1));
            Waits.await("the offset is committed")
                    .until(
                            () -> admin.listStreamsGroupOffsets(Map.of("app", new ListStreamsGroupOffsetsSpec()))
                                    .all()
                                    .get()
                                    .get("app"),
                            offsets -> offsets.get(lines) != null
                                    && offsets.get(lines).offset() == 7);
            admin.deleteStreamsGroups(List.of("app")).all().get();
            assertThat(admin.listGroups(ListGroupsOptions.forStreamsGroups())
                            .all()
                            .get())
                    .isEmpty();
        }
    }

    private static StreamsGroupHeartbeatResponseData streamsHeartbeat(
            RawConnection member, StreamsGroupHeartbeatRequestData request) throws Exception {
        return member.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 1, request.setGroupId("app"));
    }

    @SuppressWarnings("removal") // only a consumer can create this otherwise
    private static ConsumerGroupMetadata groupMetadata(int epoch) {
        return new ConsumerGroupMetadata("app", epoch, "a", Optional.empty());
    }

    @Test
    void transactionsCommitAndAbortWithAnyCoordinator() throws Exception {
        topic("transactions");
        for (int i = 0; i < 6; i++) {
            Properties client = clientOfGateway(1 + i % 3);
            client.put("transactional.id", "id" + i);
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(client)) {
                producer.initTransactions();
                for (boolean commit : new boolean[] {true, false, true}) {
                    producer.beginTransaction();
                    for (int p = 0; p < PARTITIONS; p++) {
                        var unused = producer.send(new ProducerRecord<>("transactions", p, "k", commit ? "yes" : "no"));
                    }
                    if (commit) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
            }
        }
        Properties client = clientOfGateway(3);
        client.put("isolation.level", "read_committed");
        List<String> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(client)) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition("transactions", p))
                    .toList());
            while (read.size() < 6 * 2 * PARTITIONS) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(record.value()));
            }
        }
        assertThat(read).containsOnly("yes").hasSize(6 * 2 * PARTITIONS);
    }

    @Test
    void operatorRequestsToOneBrokerCoverAllBrokers() throws Exception {
        topic("operated");
        produce(clientOfGateway(1), "operated", 240);
        try (Admin admin = Admin.create(clientOfGateway(2))) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition("operated", p))
                    .toList();
            assertThat(admin.describeProducers(all).all().get().values())
                    .hasSize(PARTITIONS)
                    .allSatisfy(state -> assertThat(state.activeProducers()).hasSize(1));
            assertThat(admin.describeLogDirs(List.of(1))
                            .allDescriptions()
                            .get()
                            .get(1)
                            .keySet())
                    .extracting(directory -> directory.substring(0, 2))
                    .containsExactlyInAnyOrder("1:", "2:", "3:");
        }
        try (Connection gateway = new Connection(cluster.gateway(3), OperatorApis.CATALOG)) {
            DescribeShardsResponse shards = gateway.call(new DescribeShardsRequest(""), DescribeShardsResponse.class);
            assertThat(shards.listener())
                    .as("the listener for connecting to other brokers")
                    .isEmpty();
            assertThat(shards.image().brokers()).hasSize(3);
            for (int broker = 1; broker <= 3; broker++) {
                ShardStatsResponse stats = gateway.call(new ShardStatsRequest(broker), ShardStatsResponse.class);
                assertThat(stats.brokerId()).isEqualTo(broker);
            }
        }
    }

    @Test
    void pagesIncludeTheEntriesOfAllBrokers() throws Exception {
        topic("paged");
        produce(clientOfGateway(1), "paged", 240);
        Set<String> groups = IntStream.range(0, 9).mapToObj(i -> "paged" + i).collect(Collectors.toSet());
        try (Admin admin = Admin.create(clientOfGateway(1))) {
            for (String group : groups) {
                admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("paged", 0), new OffsetAndMetadata(1)))
                        .all()
                        .get();
            }
        }
        try (Connection gateway = new Connection(cluster.gateway(2), PageApis.CATALOG)) {
            TopicSumsResponse sums = gateway.call(
                    new TopicSumsRequest("paged", "", true, PartitionCursor.START, PartitionCursor.START),
                    TopicSumsResponse.class);
            assertThat(sums.sums()).singleElement().satisfies(sum -> {
                assertThat(sum.topics()).isEqualTo(1);
                assertThat(sum.partitions()).isEqualTo(PARTITIONS);
                assertThat(sum.records()).isEqualTo(240);
            });
            GroupsPageResponse page = Waits.await("the coordinators have loaded")
                    .until(
                            () -> gateway.call(
                                    new GroupsPageRequest("paged", "", List.of(), List.of()), GroupsPageResponse.class),
                            response -> response.error() != Errors.COORDINATOR_LOAD_IN_PROGRESS);
            assertThat(page.groups()).extracting(Group::id).containsExactlyInAnyOrderElementsOf(groups);
        }
    }

    @Test
    void allApisExceptTheWatchAreAdvertised() throws Exception {
        String brokers = cluster.bootstrap();
        Set<Short> missing = offered(brokers.substring(0, brokers.indexOf(',')));
        missing.removeAll(offered(cluster.gateway(1)));
        assertThat(missing).containsExactly(WatchApi.KEY);
    }

    @Test
    void listOffsetsRejectsRepeatedPartitionsAndTimestampsOfLaterVersions() throws Exception {
        topic("list-offsets");
        produce(clientOfGateway(1), "list-offsets", PARTITIONS);
        ListOffsetsRequestData request = new ListOffsetsRequestData().setReplicaId(-1);
        // Partitions 0-7 appear twice, and 8-15 request the largest timestamp, which version 6 lacks.
        for (int count : List.of(PARTITIONS, 8)) {
            request.topics()
                    .add(new ListOffsetsTopic()
                            .setName("list-offsets")
                            .setPartitions(IntStream.range(0, count)
                                    .mapToObj(p -> new ListOffsetsPartition()
                                            .setPartitionIndex(p)
                                            .setTimestamp(p / 8 == 1 ? -3 : -2))
                                    .toList()));
        }
        List<Errors> expected = List.of(Errors.INVALID_REQUEST, Errors.UNSUPPORTED_VERSION, Errors.NONE);
        String gateway = cluster.gateway(1);

        try (RawConnection connection =
                new RawConnection(Integer.parseInt(gateway.substring(gateway.indexOf(':') + 1)))) {
            ListOffsetsResponseData response = connection.call(ApiKeys.LIST_OFFSETS, 6, request);

            assertThat(response.topics().stream().flatMap(topic -> topic.partitions().stream()))
                    .hasSize(PARTITIONS)
                    .allSatisfy(p -> assertThat(Errors.forCode(p.errorCode()))
                            .as("partition %d", p.partitionIndex())
                            .isEqualTo(expected.get(p.partitionIndex() / 8)));
        }
    }

    private static Set<Short> offered(String address) throws Exception {
        ApiCatalog versions = ApiCatalog.builder().kafka(ApiKeys.API_VERSIONS).build();
        try (Connection broker = new Connection(address, versions)) {
            return broker.call(new ApiVersionsRequestData(), ApiVersionsResponseData.class).apiKeys().stream()
                    .map(ApiVersion::apiKey)
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void conflictingPipelinedFetchClosesTheConnection() throws Exception {
        topic("pipelined");
        ApiCatalog catalog = ApiCatalog.builder().kafka(ApiKeys.FETCH).build();
        try (Connection gateway = new Connection(cluster.gateway(1), catalog)) {
            var partitions = new FetchRequestData.FetchTopic()
                    .setTopic("pipelined")
                    .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1_000)));
            int session = gateway.fetch(
                            new FetchRequestData().setSessionEpoch(0).setTopics(List.of(partitions)))
                    .get()
                    .sessionId();
            var first = new FetchRequestData().setSessionId(session).setSessionEpoch(1);
            assertThat(gateway.fetch(first.duplicate().setSessionEpoch(7)).get().errorCode())
                    .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH.code());

            var unused = gateway.fetch(first.duplicate().setMinBytes(1).setMaxWaitMs(3_000));
            assertThatThrownBy(gateway.fetch(first)::get).hasCauseInstanceOf(IOException.class);
            assertThat(gateway.client.isOpen()).isFalse();
        }
    }

    /** Sends requests that Kafka's clients do not send. */
    private static final class Connection implements AutoCloseable {
        private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        private final ProtocolClient client;

        Connection(String address, ApiCatalog catalog) throws Exception {
            int colon = address.indexOf(':');
            client = ProtocolClient.connect(
                            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)), catalog, group)
                    .get();
        }

        /** Sends a request in version 0 and returns the response. */
        <T> T call(ApiMessage request, Class<T> response) throws Exception {
            return response.cast(client.send(request.apiKey(), (short) 0, request, Duration.ofSeconds(30))
                    .get());
        }

        CompletableFuture<FetchResponseData> fetch(FetchRequestData request) {
            return client.send(request.apiKey(), (short) 12, request, Duration.ofSeconds(30))
                    .thenApply(FetchResponseData.class::cast);
        }

        @Override
        public void close() {
            client.close();
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void largeBatchIsForwardedIntact() throws Exception {
        topic("large");
        String large = "x".repeat(900_000);
        Properties client = clientOfGateway(1);
        client.put("buffer.memory", "60000000");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(client)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int p = 0; p < PARTITIONS; p++) {
                sent.add(producer.send(new ProducerRecord<>("large", p, "k", p + large)));
            }
            for (Future<RecordMetadata> one : sent) {
                assertThat(one.get().offset()).isZero();
            }
        }
        Set<Integer> read = new HashSet<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(clientOfGateway(2))) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition("large", p))
                    .toList());
            while (read.size() < PARTITIONS) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(record.value().getBytes(StandardCharsets.UTF_8))
                            .isEqualTo((record.partition() + large).getBytes(StandardCharsets.UTF_8));
                    read.add(record.partition());
                }
            }
        }
    }
}
