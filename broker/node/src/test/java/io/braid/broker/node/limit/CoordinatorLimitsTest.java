package io.braid.broker.node.limit;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.SHARED;
import static io.braid.broker.node.Limit.Kind.STATE;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.group.PendingMembers;
import io.braid.broker.group.consumer.HeartbeatCheck;
import io.braid.broker.group.consumer.Requests;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.group.streams.CheckedHeartbeat;
import io.braid.broker.group.streams.StreamsRequests;
import io.braid.broker.group.streams.StreamsTopology;
import io.braid.broker.group.streams.TopologyParser;
import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestHttpClient;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exceeds each limit of the group and transaction coordinators on a node with a small heap. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CoordinatorLimitsTest {
    private static final String BUDGET = "coordinator.state.max.heap.percent";
    private static final String CEILING = "coordinator.load.max.heap.percent";
    private static final String METADATA = "m".repeat(4000);
    private static final String DISK = "offsets.max.disk.bytes";
    private static final int PARTITIONS = 20_000;

    /** The number of topics that are so narrow that their offsets stay on the heap. */
    private static final int NARROW_TOPICS = 50;

    private static final int USERS = 20;

    /** This group and "vast" belong to different partitions of the offsets topic. */
    private static final String NORMAL = "normal";

    @TempDir
    static Path data;

    private static NodeProcess node;
    private static RawConnection client;

    @BeforeAll
    @Timeout(300)
    static void start() throws Exception {
        start("4", "60");
        CreateTopicsRequestData create = new CreateTopicsRequestData().setTimeoutMs(60_000);
        create.topics()
                .add(new CreatableTopic()
                        .setName("t")
                        .setNumPartitions(PARTITIONS)
                        .setReplicationFactor((short) 1));
        for (int i = 0; i < NARROW_TOPICS; i++) {
            create.topics()
                    .add(new CreatableTopic()
                            .setName("narrow" + i)
                            .setNumPartitions(OffsetStorage.HEAP_OFFSETS)
                            .setReplicationFactor((short) 1));
        }
        client.call(ApiKeys.CREATE_TOPICS, 7, create);
        for (byte type = 0; type < 2; type++) {
            FindCoordinatorRequestData find =
                    new FindCoordinatorRequestData().setKeyType(type).setKey(NORMAL);
            awaitLong("the coordinator is found")
                    .until(
                            () -> {
                                FindCoordinatorResponseData found = client.call(ApiKeys.FIND_COORDINATOR, 3, find);
                                return Errors.forCode(found.errorCode());
                            },
                            Errors.NONE::equals);
        }
        awaitLong("a commit succeeds").until(() -> commit(client, NORMAL, 0, 1, ""), Errors.NONE::equals);
        awaitLong("groups can be listed")
                .until(() -> Errors.forCode(listGroups().errorCode()), Errors.NONE::equals);
        awaitLong("a producer can be initialized").until(() -> initProducer(NORMAL, 1000), Errors.NONE::equals);
    }

    private static void start(String budgetPercent, String ceilingPercent) throws IOException {
        String users = IntStream.range(0, USERS)
                .mapToObj(user -> " user_u" + user + "=\"secret\"")
                .collect(Collectors.joining());
        node = NodeProcess.startWithHeap(
                "256m",
                data,
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required" + users + ";",
                BUDGET,
                budgetPercent,
                CEILING,
                ceilingPercent,
                DISK,
                "1000000",
                "offsets.topic.num.partitions",
                "2",
                "transaction.state.log.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0",
                "group.max.size",
                "1",
                "group.consumer.max.size",
                "1",
                "group.streams.max.size",
                "1",
                "group.share.max.size",
                "1");
        client = connect(0);
    }

    @AfterEach
    void normalClientIsStillServed() throws Exception {
        assertThat(commit(client, NORMAL, 0, 1, "")).isEqualTo(Errors.NONE);
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.kill();
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Groups, members, offsets and transactional ids of a broker",
            setting = BUDGET,
            error = "`INVALID_COMMIT_OFFSET_SIZE` for offsets, `GROUP_MAX_SIZE_REACHED` for members, `POLICY_VIOLATION`"
                    + " for transactional ids")
    @Limit(
            kind = SHARED,
            of = "New coordinator state of one user once the budget is 80% full",
            value = CoordinatorMemory.ALLOWANCE_PERCENT,
            unit = "% of the budget",
            error = "The same as for the whole budget")
    void stateBeyondTheBudgetIsRejected() throws Exception {
        List<String> groups = new ArrayList<>();
        int served = 0;
        for (int user = 1; user < USERS; user++) {
            try (RawConnection other = connect(user)) {
                String group = "full-" + user;
                groups.add(group);
                served += commit(other, group, 0, 1, METADATA) == Errors.NONE ? 1 : 0;
                assertThat(commit(other, group, 1, user == 1 ? 3000 : 100, METADATA))
                        .isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
            }
        }
        assertThat(served).as("users who received a share of the budget").isBetween(10, 12);

        String id = "i".repeat(10_000);
        assertThat(initProducer(id, 1000)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(join(joining(id), 3).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(heartbeat(Requests.join("m", "t").setGroupId(id)).errorMessage())
                .contains(BUDGET);
        assertThat(initProducer(NORMAL, 1000)).isEqualTo(Errors.NONE);
        assertThat(commit(client, NORMAL, 0, 1, "")).isEqualTo(Errors.NONE);
        assertThat(overview()).contains(BUDGET);

        client.call(ApiKeys.DELETE_GROUPS, 2, new DeleteGroupsRequestData().setGroupsNames(groups));
        assertThat(initProducer(id, 1000)).isEqualTo(Errors.NONE);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Committed offsets on the disks of a broker",
            setting = DISK,
            error = "`INVALID_COMMIT_OFFSET_SIZE` for new offsets, and at twice the limit for all with metadata")
    @Limit(
            kind = INPUT,
            of = "Offsets that one request writes to or reads from disk",
            setting = BUDGET,
            error = "`INVALID_COMMIT_OFFSET_SIZE` for a commit, `POLICY_VIOLATION` for a fetch")
    void offsetsBeyondTheDiskLimitAreRejected() throws Exception {
        assertThat(commit(client, "wide", partitions(0, 3000, METADATA))).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
        AtomicInteger requests = new AtomicInteger();
        awaitLong("the disk limit is reached")
                .until(
                        () -> commit(
                                client, "wide", partitions(requests.getAndIncrement() % 10 * 1500, 1500, METADATA)),
                        Errors.INVALID_COMMIT_OFFSET_SIZE::equals);

        OffsetFetchResponseData all = client.call(
                ApiKeys.OFFSET_FETCH,
                7,
                new OffsetFetchRequestData().setGroupId("wide").setTopics(null));
        assertThat(all.errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        assertThat(commit(client, "wide", partitions(0, 1, ""))).isEqualTo(Errors.NONE);
        assertThat(commit(client, "wide", partitions(PARTITIONS - 1, 1, "")))
                .isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);

        client.call(ApiKeys.DELETE_GROUPS, 2, new DeleteGroupsRequestData().setGroupsNames(List.of("wide")));
        awaitLong("the disk space is free again")
                .until(() -> commit(client, "next", partitions(0, 100, "")), Errors.NONE::equals);
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Metadata of a committed offset",
            setting = "offset.metadata.max.bytes",
            error = "`OFFSET_METADATA_TOO_LARGE`")
    void longOffsetMetadataIsRejected() throws Exception {
        assertThat(commit(client, NORMAL, 0, 1, "m".repeat(4097))).isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Long group ids and topic names in one offset commit, counted for each offset",
            value = CoordinatorMemory.QUEUE_PERCENT,
            unit = "% of the coordinator budget",
            error = "`INVALID_COMMIT_OFFSET_SIZE`")
    void commitThatRepeatsALongGroupIdIsRejected() throws Exception {
        // Without the limit, this request of 400 KB would produce 600 MB of records.
        List<OffsetCommitRequestPartition> same = Collections.nCopies(20_000, new OffsetCommitRequestPartition());
        assertThat(commit(client, "g".repeat(30_000), same)).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Members of a classic group",
            setting = "group.max.size",
            error = "`GROUP_MAX_SIZE_REACHED`")
    @Limit(
            kind = STATE,
            of = "Metadata and assignments of a classic group",
            value = SyncGroup.MAX_GROUP_BYTES,
            unit = "bytes",
            error = "`UNKNOWN_SERVER_ERROR`, as in Kafka")
    void largeClassicGroupIsRejected() throws Exception {
        String member = join(joining("classic"), 3).memberId();
        assertThat(join(joining("classic"), 3).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());

        SyncGroupResponseData synced = client.call(
                ApiKeys.SYNC_GROUP,
                3,
                new SyncGroupRequestData()
                        .setGroupId("classic")
                        .setGenerationId(1)
                        .setMemberId(member)
                        .setAssignments(List.of(new SyncGroupRequestAssignment()
                                .setMemberId(member)
                                .setAssignment(new byte[SyncGroup.MAX_GROUP_BYTES + 1]))));
        assertThat(synced.errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
    }

    /** Runs after the budget test, because the ids remain until their sessions expire. */
    @Test
    @Order(Order.DEFAULT + 1)
    @Limit(
            kind = STATE,
            of = "Member ids of a classic group that were issued but have not joined",
            value = PendingMembers.MAX,
            unit = "ids",
            error = "`GROUP_MAX_SIZE_REACHED`")
    void tooManyPendingMembersAreRejected() throws Exception {
        int pipelined = 100;
        for (int sent = 0; sent < PendingMembers.MAX; sent += pipelined) {
            for (int i = 0; i < pipelined; i++) {
                client.send(ApiKeys.JOIN_GROUP, 5, joining("pending"));
            }
            for (int i = 0; i < pipelined; i++) {
                JoinGroupResponseData response = client.receive(ApiKeys.JOIN_GROUP, 5);
                assertThat(response.errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
            }
        }
        assertThat(join(joining("pending"), 5).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Members of a group of the consumer protocol",
            setting = "group.consumer.max.size",
            error = "`GROUP_MAX_SIZE_REACHED`")
    @Limit(
            kind = INPUT,
            of = "Subscription of a member of the consumer protocol",
            value = HeartbeatCheck.MAX_SUBSCRIPTION_LENGTH,
            unit = "characters",
            error = "`INVALID_REQUEST`")
    void largeConsumerGroupIsRejected() throws Exception {
        assertThat(heartbeat(Requests.join("first", "t")).errorCode()).isZero();
        assertThat(heartbeat(Requests.join("second", "t")).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());

        List<String> names = Collections.nCopies(HeartbeatCheck.MAX_SUBSCRIPTION_LENGTH / 249, "n".repeat(249));
        ConsumerGroupHeartbeatResponseData rejected =
                heartbeat(Requests.join("first").setSubscribedTopicNames(names));
        assertThat(rejected.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(rejected.errorMessage()).contains(Integer.toString(HeartbeatCheck.MAX_SUBSCRIPTION_LENGTH));
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Members of a streams group",
            setting = "group.streams.max.size",
            error = "`GROUP_MAX_SIZE_REACHED`")
    @Limit(
            kind = STATE,
            of = "Source and repartition partitions of a streams group",
            value = StreamsTopology.MAX_INPUT_PARTITIONS,
            unit = "partitions",
            error = "The status `INCORRECTLY_PARTITIONED_TOPICS`")
    @Limit(
            kind = INPUT,
            of = "Topology of a streams group",
            value = TopologyParser.MAX_BYTES,
            unit = "bytes of heap",
            error = "`STREAMS_INVALID_TOPOLOGY`")
    @Limit(
            kind = INPUT,
            of = "Configs of an internal topic of a streams group",
            value = TopologyParser.MAX_TOPIC_CONFIGS,
            unit = "configs",
            error = "`STREAMS_INVALID_TOPOLOGY`")
    @Limit(
            kind = INPUT,
            of = "Client tags of a member of a streams group",
            value = CheckedHeartbeat.MAX_CLIENT_TAGS,
            unit = "tags",
            error = "`INVALID_REQUEST`")
    void largeStreamsGroupIsRejected() throws Exception {
        TopicInfo wide = new TopicInfo().setName("wide").setPartitions(StreamsTopology.MAX_INPUT_PARTITIONS + 1);
        var topology = StreamsRequests.topology(StreamsRequests.reading("0").setRepartitionSourceTopics(List.of(wide)));
        assertThat(streamsHeartbeat(StreamsRequests.join("first", topology))
                        .status()
                        .get(0)
                        .statusDetail())
                .contains("the limit is " + StreamsTopology.MAX_INPUT_PARTITIONS);
        var second = StreamsRequests.join("second", topology);
        assertThat(streamsHeartbeat(second).errorMessage()).contains("maximum capacity of 1");
        streamsHeartbeat(StreamsRequests.beat("first", -1));

        wide.setTopicConfigs(Collections.nCopies(TopologyParser.MAX_TOPIC_CONFIGS + 1, new KeyValue()));
        assertThat(streamsHeartbeat(second).errorMessage()).contains(TopologyParser.MAX_TOPIC_CONFIGS + " configs");
        topology.subtopologies().get(0).setSourceTopics(Collections.nCopies(TopologyParser.MAX_BYTES / 100, "t"));
        assertThat(streamsHeartbeat(second).errorMessage()).contains("the limit is " + TopologyParser.MAX_BYTES);
        second.setClientTags(Collections.nCopies(CheckedHeartbeat.MAX_CLIENT_TAGS + 1, new KeyValue()));
        assertThat(streamsHeartbeat(second).errorMessage()).contains(CheckedHeartbeat.MAX_CLIENT_TAGS + " client tags");
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Members of a share group",
            setting = "group.share.max.size",
            error = "`GROUP_MAX_SIZE_REACHED`")
    void largeShareGroupIsRejected() throws Exception {
        var join = new ShareGroupHeartbeatRequestData().setGroupId("share").setSubscribedTopicNames(List.of("t"));
        client.call(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join.setMemberId("first"));
        ShareGroupHeartbeatResponseData second =
                client.call(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join.setMemberId("second"));
        assertThat(second.errorMessage()).contains("maximum capacity of 1");
        client.call(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join.setMemberId("first").setMemberEpoch(-1));
    }

    private static StreamsGroupHeartbeatResponseData streamsHeartbeat(StreamsGroupHeartbeatRequestData request)
            throws IOException {
        return client.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, request.setGroupId("streams"));
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Session timeout of a member of a classic group",
            setting = "group.max.session.timeout.ms",
            error = "`INVALID_SESSION_TIMEOUT`")
    @Limit(
            kind = STATE,
            of = "Timeout of a transaction",
            setting = "transaction.max.timeout.ms",
            error = "`INVALID_TRANSACTION_TIMEOUT`")
    void longTimeoutsAreRejected() throws Exception {
        assertThat(join(joining("slow").setSessionTimeoutMs(Integer.MAX_VALUE), 3)
                        .errorCode())
                .isEqualTo(Errors.INVALID_SESSION_TIMEOUT.code());
        assertThat(initProducer("slow", Integer.MAX_VALUE)).isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
    }

    /** Runs last, because it restarts the node with less memory. */
    @Test
    @Order(Order.DEFAULT + 2)
    @Limit(
            kind = STATE,
            of = "Stored coordinator state that a broker loads",
            setting = CEILING,
            error = "`COORDINATOR_NOT_AVAILABLE` for the partitions that do not fit; their data stays on disk")
    void storedStateBeyondTheCeilingLeavesOnlyItsPartitionUnavailable() throws Exception {
        assertThat(commit(client, "vast", 0, 1000, METADATA)).isEqualTo(Errors.NONE);

        // These groups share the normal group's partition, and have enough offsets for a checkpoint.
        for (String suffix : List.of("00", "22", "44")) {
            awaitLong("a wide commit succeeds")
                    .until(() -> commit(client, NORMAL + suffix, partitions(0, PARTITIONS, "")), Errors.NONE::equals);
        }
        awaitLong("a checkpoint is written").until(() -> !checkpoints().isEmpty());
        List<String> checkpoints = checkpoints();
        stop();
        start("1", "1");

        awaitLong("the overview reports the ceiling").until(() -> overview().contains(CEILING));
        awaitLong("the large group is unavailable")
                .until(() -> commit(client, "vast", 0, 1, ""), Errors.COORDINATOR_NOT_AVAILABLE::equals);
        awaitLong("a commit succeeds").until(() -> commit(client, NORMAL, 0, 1, ""), Errors.NONE::equals);
        OffsetFetchResponseData wide = client.call(
                ApiKeys.OFFSET_FETCH,
                7,
                new OffsetFetchRequestData().setGroupId(NORMAL + "00").setTopics(null));
        assertThat(wide.topics().get(0).partitions()).hasSize(PARTITIONS).allMatch(one -> one.committedOffset() == 0);
        assertThat(checkpoints())
                .as("the load opened the checkpoint instead of replacing it")
                .isEqualTo(checkpoints);
        awaitLong("the normal group is listed")
                .untilAsserted(() ->
                        assertThat(get("/v1/groups?prefix=" + NORMAL)).contains('"' + NORMAL + '"', "incomplete"));
        awaitLong("ListGroups fails instead of omitting groups")
                .until(() -> Errors.forCode(listGroups().errorCode()), Errors.COORDINATOR_NOT_AVAILABLE::equals);
        awaitLong("a producer can be initialized").until(() -> initProducer(NORMAL, 1000), Errors.NONE::equals);
    }

    /** Returns the path and modification time of each checkpoint of committed offsets. */
    private static List<String> checkpoints() {
        return Stream.of("0", "1")
                .map(partition -> data.resolve("offsets")
                        .resolve(partition)
                        .resolve("checkpoint")
                        .toFile())
                .filter(File::exists)
                .map(file -> file + "@" + file.lastModified())
                .toList();
    }

    // ---- requests

    private static RawConnection connect(int user) throws IOException {
        RawConnection connection = new RawConnection(node.port());
        connection.call(ApiKeys.SASL_HANDSHAKE, 0, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        connection.login(("\0u" + user + "\0secret").getBytes(StandardCharsets.UTF_8));
        return connection;
    }

    /** Commits offsets of the narrow topics, numbered across all of them, and returns the error of the last. */
    private static Errors commit(RawConnection from, String group, int first, int count, String metadata)
            throws IOException {
        OffsetCommitRequestData request = new OffsetCommitRequestData().setGroupId(group);
        for (int i = first; i < first + count; i++) {
            request.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setName("narrow" + i / OffsetStorage.HEAP_OFFSETS)
                            .setPartitions(partitions(i % OffsetStorage.HEAP_OFFSETS, 1, metadata)));
        }
        OffsetCommitResponseData response = from.call(ApiKeys.OFFSET_COMMIT, 8, request);
        return Errors.forCode(
                response.topics().get(count - 1).partitions().get(0).errorCode());
    }

    private static List<OffsetCommitRequestPartition> partitions(int first, int count, String metadata) {
        return IntStream.range(first, first + count)
                .mapToObj(partition -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedMetadata(metadata))
                .toList();
    }

    /** Returns the error of the last partition. */
    private static Errors commit(RawConnection from, String group, List<OffsetCommitRequestPartition> partitions)
            throws IOException {
        OffsetCommitResponseData response = from.call(
                ApiKeys.OFFSET_COMMIT,
                8,
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setTopics(List.of(
                                new OffsetCommitRequestTopic().setName("t").setPartitions(partitions))));
        return Errors.forCode(
                response.topics().get(0).partitions().get(partitions.size() - 1).errorCode());
    }

    private static JoinGroupRequestData joining(String group) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        return request;
    }

    private static JoinGroupResponseData join(JoinGroupRequestData request, int version) throws IOException {
        return client.call(ApiKeys.JOIN_GROUP, version, request);
    }

    private static ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request)
            throws IOException {
        return client.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
    }

    private static ListGroupsResponseData listGroups() throws IOException {
        return client.call(ApiKeys.LIST_GROUPS, 4, new ListGroupsRequestData());
    }

    private static Errors initProducer(String id, int timeoutMs) throws IOException {
        InitProducerIdResponseData response = client.call(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs));
        return Errors.forCode(response.errorCode());
    }

    private static String overview() throws Exception {
        return get("/v1/overview");
    }

    private static String get(String path) throws Exception {
        String login = Base64.getEncoder().encodeToString("u0:secret".getBytes(StandardCharsets.UTF_8));
        return new TestHttpClient(node.adminAddress())
                .get(path, "Authorization", "Basic " + login)
                .text();
    }
}
