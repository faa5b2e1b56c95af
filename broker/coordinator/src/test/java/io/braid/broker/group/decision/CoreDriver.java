package io.braid.broker.group.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.FetchOffsets;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.TestGroups;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.record.GroupRecord;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Drives a core with an in-memory log and a manual clock, and provides shortcuts for requests. */
public final class CoreDriver {
    public static final int SESSION_MS = 10_000;
    public static final int REBALANCE_MS = 60_000;
    public static final GroupProtocols PROTOCOLS = new GroupProtocols(List.of(ConsumerGroupConfig.DEFAULT.protocol()));

    /** The result of a request; the fields are null while it is pending. */
    public static final class Sent<R> implements Reply<R> {
        public R response;
        public Errors error;

        @Override
        public void send(R value) {
            assertThat(isDone()).as("completed twice").isFalse();
            response = value;
        }

        @Override
        public void fail(Errors reason) {
            assertThat(isDone()).as("completed twice").isFalse();
            error = reason;
        }

        public boolean isDone() {
            return response != null || error != null;
        }
    }

    public final LocalController controller;
    public final RecordCodec codec;
    private final ServerAssignedProtocol consumerProtocol = new ServerAssignedProtocol(ConsumerGroupConfig.DEFAULT);
    public final List<GroupRecord> log = new ArrayList<>();
    public GroupConfig config;
    /** Creates the node's memory for each restart. */
    public Supplier<CoordinatorMemory> memories = CoordinatorMemory::unlimited;

    public CoordinatorMemory memory;
    public GroupCore core;
    public long nowMs = 1_000_000;
    private long ids;

    public CoreDriver(GroupConfig config) {
        this.config = config;
        controller = new LocalController();
        controller.apply(new Command.CreateCluster("local", MetadataVersion.LATEST));
        controller.addBroker(1, "PLAINTEXT", "broker-1", 9092);
        this.codec = new RecordCodec(PROTOCOLS, this::image);
        memory = memories.get();
        core = newCore(memory);
        core.onLoaded(image(), nowMs);
    }

    public static CoreDriver withoutDelay() {
        return new CoreDriver(new GroupConfig(6000, 1_800_000, 0, 100, 7 * 24 * 3_600_000L, 600_000, 100));
    }

    // ---- environment

    public ClusterImage image() {
        return controller.image();
    }

    public Uuid createTopic(String name, int partitions) {
        Uuid id = new Uuid(77, ++ids);
        var unused = controller.submit(new Command.CreateTopics(
                List.of(NewTopic.of(id, name, partitions, 1, Map.of())), PoolPolicy.DEFAULT, false));
        return image().topic(name).orElseThrow().id();
    }

    /** Advances the clock, running a tick at each of the core's deadlines. */
    public void advance(long ms) {
        long end = nowMs + ms;
        while (core.nextDeadlineMs() <= end) {
            nowMs = Math.max(nowMs, core.nextDeadlineMs());
            take(core.tick(image(), nowMs));
            if (core.nextDeadlineMs() <= nowMs) {
                nowMs++; // only work that was postponed to the next poll remains
            }
        }
        nowMs = Math.max(nowMs, end);
    }

    /** Loads a new core from the log, as after a restart. Waiting requests get no response. */
    public void restart() {
        memory = memories.get();
        core = newCore(memory);
        for (GroupRecord record : log) {
            RecordLayout<GroupRecord> layout = codec.layout();
            core.apply(codec.read(layout.key(record), layout.value(record)));
        }
        core.onLoaded(image(), nowMs);
    }

    /** Returns a snapshot of the core's state. */
    public static List<GroupRecord> stateOf(GroupCore core) {
        List<GroupRecord> records = new ArrayList<>();
        core.state().snapshot(records::add);
        return records;
    }

    public GroupCore replayed() {
        GroupCore other = newCore(CoordinatorMemory.unlimited());
        log.forEach(other::apply);
        return other;
    }

    public <R> Sent<R> submit(Function<Reply<R>, GroupRequest> request) {
        Sent<R> sent = new Sent<>();
        GroupRequest created = request.apply(sent);
        do {
            take(core.decide(created, image(), nowMs));
        } while (created.isUnfinished());
        return sent;
    }

    private void take(CoordinatorDecision<GroupRecord, GroupRequest> decision) {
        log.addAll(decision.records());
        decision.responses().forEach(DeferredResponse::send);
        decision.computations().forEach(computation -> take(core.decide(computation.compute(), image(), nowMs)));
    }

    public GroupCore newCore(CoordinatorMemory in) {
        return new GroupCore(
                PROTOCOLS, config, () -> new Uuid(0, ++ids), in.open(), TestGroups.heapOnly(), count -> {});
    }

    // ---- requests

    public static RequestInfo from(int version) {
        return new RequestInfo("client", "/127.0.0.1", (short) version);
    }

    public static byte[] subscription(String... topics) {
        ByteBuffer bytes = ConsumerProtocol.serializeSubscription(new Subscription(List.of(topics)));
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    public static JoinGroupRequestData joinRequest(String group, String memberId, String... protocols) {
        JoinGroupRequestProtocolCollection supported = new JoinGroupRequestProtocolCollection();
        for (String name : protocols) {
            supported.add(new JoinGroupRequestProtocol().setName(name).setMetadata(subscription("t")));
        }
        return new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(SESSION_MS)
                .setRebalanceTimeoutMs(REBALANCE_MS)
                .setProtocols(supported);
    }

    public Sent<JoinGroupResponseData> join(JoinGroupRequestData request, int version) {
        return submit(reply -> new JoinGroup(request, from(version), config, reply));
    }

    /** Joins without requesting a member id first, as clients before KIP-394 do. */
    public Sent<JoinGroupResponseData> join(String group, String memberId) {
        return join(joinRequest(group, memberId, "range"), 3);
    }

    public Sent<JoinGroupResponseData> joinStatic(String group, String memberId, String instanceId, int version) {
        return join(joinRequest(group, memberId, "range").setGroupInstanceId(instanceId), version);
    }

    /** Syncs, using the bytes of each member id as that member's assignment. */
    public Sent<SyncGroupResponseData> sync(String group, int generation, String memberId, String... assigned) {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(group)
                .setGenerationId(generation)
                .setMemberId(memberId);
        for (String member : assigned) {
            request.assignments()
                    .add(new SyncGroupRequestAssignment()
                            .setMemberId(member)
                            .setAssignment(member.getBytes(StandardCharsets.UTF_8)));
        }
        return submit(reply -> new SyncGroup(request, from(5), reply));
    }

    public Errors heartbeat(String group, int generation, String memberId) {
        return heartbeat(group, generation, memberId, null);
    }

    /**
     * Sends a classic heartbeat.
     *
     * @param instanceId null for a dynamic member
     */
    public Errors heartbeat(String group, int generation, String memberId, String instanceId) {
        HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId(group)
                .setGroupInstanceId(instanceId)
                .setGenerationId(generation)
                .setMemberId(memberId);
        return Errors.forCode(submit((Reply<org.apache.kafka.common.message.HeartbeatResponseData> reply) ->
                        GroupCall.of(request.groupId(), new Heartbeat(request)::decide, reply))
                .response
                .errorCode());
    }

    public LeaveGroupResponseData leave(String group, MemberIdentity... members) {
        LeaveGroupRequestData request =
                new LeaveGroupRequestData().setGroupId(group).setMembers(List.of(members));
        return submit((Reply<LeaveGroupResponseData> reply) ->
                        GroupCall.of(request.groupId(), new LeaveGroup(request, (short) 5)::decide, reply))
                .response;
    }

    public GroupRequest consumerHeartbeat(
            ConsumerGroupHeartbeatRequestData request,
            RequestInfo from,
            Reply<ConsumerGroupHeartbeatResponseData> reply) {
        return GroupCall.of(request.groupId(), context -> consumerProtocol.heartbeat(context, request, from), reply);
    }

    public Errors commit(String group, String memberId, int generation, String topic, int partition, long offset) {
        return commit(group, memberId, null, generation, topic, partition, offset);
    }

    /**
     * Commits an offset as a member.
     *
     * @param instanceId null for a dynamic member
     */
    public Errors commit(
            String group,
            String memberId,
            String instanceId,
            int generation,
            String topic,
            int partition,
            long offset) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setGroupInstanceId(instanceId)
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)
                                .setCommittedMetadata("m")))));
        return commit(request, 9);
    }

    public Errors commit(OffsetCommitRequestData request, int version) {
        OffsetCommitResponseData response = submit((Reply<OffsetCommitResponseData> reply) ->
                        new CommitOffsets(request, from(version), config, topic -> true, reply))
                .response;
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    /** Returns the committed offset, or -1. */
    public long committed(String group, String topic, int partition) {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId(group)
                .setTopics(
                        List.of(new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(partition))));
        OffsetFetchResponseGroup response = submit((Reply<OffsetFetchResponseGroup> reply) ->
                        new FetchOffsets(request, from(8), name -> true, false, reply))
                .response;
        return response.topics().get(0).partitions().get(0).committedOffset();
    }
}
