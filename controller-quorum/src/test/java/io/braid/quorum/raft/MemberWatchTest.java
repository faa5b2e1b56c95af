package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.TestClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("integration")
class MemberWatchTest {
    @TempDir
    Path directory;

    @Test
    void memberThatClosesSilentlyIsReported() throws Exception {
        QuorumConfig config = QuorumConfig.single(1, "127.0.0.1", 0, directory);
        MetadataReplica replica = new MetadataReplica(TestClusters.store(directory), TestClusters::unexpected);
        MetadataStateMachine stateMachine = new MetadataStateMachine(1, replica);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        try (RaftServer server = RaftSetup.newServer(config, stateMachine);
                MemberWatch watch = new MemberWatch(
                        server,
                        stateMachine::isOutside,
                        directory,
                        new MetadataSpace(directory),
                        () -> closed.complete(null))) {
            server.start();
            watch.start();
            TestQuorum.await("the member is not the leader", replica::leads);
            assertThat(closed).isNotDone();
            server.getDivision(RaftSetup.GROUP).close(); // as Ratis does after an internal error
            closed.get(60, TimeUnit.SECONDS);
        }
    }

    /**
     * Simulates a new controller whose leader dies before confirming that it is a voter. The watch learns why the
     * member closed only after two checks.
     */
    @Test
    void nonVotingMemberIsRestarted() throws Exception {
        Voter self = new Voter(1, 7, "127.0.0.1", TestQuorum.freePort());
        QuorumConfig config = new QuorumConfig(
                self, List.of(), "127.0.0.1", directory, Duration.ofMillis(100), Duration.ofMillis(200), 50);
        MetadataStateMachine stateMachine = new MetadataStateMachine(
                1, new MetadataReplica(TestClusters.store(directory), TestClusters::unexpected));
        List<Exception> failures = new CopyOnWriteArrayList<>();
        AtomicInteger checks = new AtomicInteger();
        try (RaftServer server = RaftSetup.newServer(config, stateMachine);
                MemberWatch watch = new MemberWatch(
                        server,
                        () -> checks.incrementAndGet() > 2 && stateMachine.isOutside(),
                        directory,
                        new MetadataSpace(directory),
                        () -> failures.add(new Exception("the member was reported as failed")))) {
            server.start();
            watch.start();
            for (int time = 1; time <= 2; time++) {
                RaftServer.Division member = server.getDivision(RaftSetup.GROUP);
                TestQuorum.await("the member accepts no heartbeat", () -> takesHeartbeat(server));
                TestQuorum.await("the member was not restarted", () -> startedSince(member, server));
            }
            assertThat(failures).isEmpty();
        }
    }

    private static boolean takesHeartbeat(RaftServer server) {
        try {
            return server.appendEntries(heartbeat(server)).getResult() == AppendResult.SUCCESS;
        } catch (IOException e) {
            return false; // it is still starting
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean startedSince(RaftServer.Division before, RaftServer server) {
        try {
            RaftServer.Division now = server.getDivision(RaftSetup.GROUP);
            return now != before && now.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
        } catch (IOException e) {
            return false; // between the old member and the new one
        }
    }

    /** Builds a leader's heartbeat to a voter that lacks the entry that made it one. */
    private static AppendEntriesRequestProto heartbeat(RaftServer server) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(RaftPeerId.valueOf("2"), RaftSetup.GROUP), server.getId()))
                .setLeaderTerm(1)
                .setLeaderCommit(0)
                .setInitializing(false)
                .build();
    }
}
