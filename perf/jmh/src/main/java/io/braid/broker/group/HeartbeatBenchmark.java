package io.braid.broker.group;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.Heartbeat;
import io.braid.broker.group.decision.JoinGroup;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.log.state.StateBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures an unchanged member's heartbeat in a stable group, for the classic protocol and for KIP-848 with 100,000
 * partitions.
 */
@State(Scope.Thread)
public class HeartbeatBenchmark {
    private static final String GROUP = "g";
    private static final String CLASSIC = "classic";
    private static final String MEMBER = "m";

    private final ServerAssignedProtocol protocol = new ServerAssignedProtocol(ConsumerGroupConfig.DEFAULT);
    private final GroupConfig config =
            new GroupConfig(1, 1_800_000, 0, Integer.MAX_VALUE, 7L * 24 * 3_600_000, 600_000, 4_096);
    private final RequestInfo from = new RequestInfo("client", "/127.0.0.1", (short) 1);
    private GroupCore core;
    private ClusterImage image;
    private long nowMs;
    private long ids;
    private ConsumerGroupHeartbeatRequestData beat;
    private HeartbeatRequestData classicBeat;

    @Setup(Level.Iteration)
    public void settle() {
        LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "127.0.0.1", 9092);
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 2), "t", 100_000, 1, Map.of())), PoolPolicy.DEFAULT, false));
        image = controller.image();
        nowMs = 1_000_000;
        GroupProtocols protocols = new GroupProtocols(List.of(protocol.config().protocol()));
        OffsetStore noOffsets = new OffsetStore(
                new OffsetStorage(null, new StateBudget(0), new OffsetStorage.Limits(0, 1, 1, 1)), null);
        core = new GroupCore(
                protocols,
                config,
                () -> new Uuid(42, ++ids),
                CoordinatorMemory.unlimited().open(),
                noOffsets,
                count -> {});
        core.onLoaded(image, nowMs);
        joinConsumerGroup();
        joinClassicGroup();
    }

    private void joinConsumerGroup() {
        ConsumerGroupHeartbeatResponseData joined = heartbeat(new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(30_000)
                .setSubscribedTopicNames(List.of("t"))
                .setTopicPartitions(List.of()));
        beat = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(joined.memberEpoch());
        for (int i = 0; i < 3; i++) { // Repeat until the member has received its assignment.
            beat.setMemberEpoch(heartbeat(beat).memberEpoch());
        }
    }

    private void joinClassicGroup() {
        JoinGroupRequestData.JoinGroupRequestProtocolCollection protocols =
                new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName("range")
                .setMetadata(new byte[16]));
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(CLASSIC)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(10_000)
                .setRebalanceTimeoutMs(60_000)
                .setProtocols(protocols);
        CapturingReply<JoinGroupResponseData> joined = new CapturingReply<>();
        decide(new JoinGroup(join, new RequestInfo("client", "/127.0.0.1", (short) 3), config, joined));
        while (joined.lastResponse == null) {
            nowMs = Math.max(nowMs + 1, core.nextDeadlineMs());
            execute(core.tick(image, nowMs));
        }
        SyncGroupRequestData sync = new SyncGroupRequestData()
                .setGroupId(CLASSIC)
                .setGenerationId(joined.lastResponse.generationId())
                .setMemberId(joined.lastResponse.memberId());
        decide(new SyncGroup(sync, new RequestInfo("client", "/127.0.0.1", (short) 5), new CapturingReply<>()));
        classicBeat = new HeartbeatRequestData()
                .setGroupId(CLASSIC)
                .setGenerationId(joined.lastResponse.generationId())
                .setMemberId(joined.lastResponse.memberId());
        require(classicGroup().errorCode());
    }

    /** Keeps the last response. */
    private static final class CapturingReply<R> implements Reply<R> {
        R lastResponse;

        @Override
        public void send(R response) {
            lastResponse = response;
        }

        @Override
        public void fail(Errors error) {
            throw error.exception();
        }
    }

    @Benchmark
    public HeartbeatResponseData classicGroup() {
        CapturingReply<HeartbeatResponseData> reply = new CapturingReply<>();
        decide(GroupCall.of(classicBeat.groupId(), new Heartbeat(classicBeat)::decide, reply));
        return reply.lastResponse;
    }

    @Benchmark
    public ConsumerGroupHeartbeatResponseData consumerGroup() {
        return heartbeat(beat);
    }

    private ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        CapturingReply<ConsumerGroupHeartbeatResponseData> reply = new CapturingReply<>();
        decide(GroupCall.of(GROUP, context -> protocol.heartbeat(context, request, from), reply));
        require(reply.lastResponse.errorCode());
        return reply.lastResponse;
    }

    private void decide(GroupRequest request) {
        execute(core.decide(request, image, nowMs));
    }

    private void execute(CoordinatorDecision<GroupRecord, GroupRequest> decision) {
        decision.responses().forEach(DeferredResponse::send);
        List<Computation<GroupRequest>> computations = new ArrayList<>(decision.computations());
        computations.forEach(computation -> decide(computation.compute()));
    }

    private static void require(short errorCode) {
        if (errorCode != Errors.NONE.code()) {
            throw Errors.forCode(errorCode).exception();
        }
    }
}
