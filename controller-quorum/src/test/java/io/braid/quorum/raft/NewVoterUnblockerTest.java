package io.braid.quorum.raft;

import io.braid.image.ControllerImage;
import io.braid.quorum.TestClusters;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NewVoterUnblockerTest {
    @TempDir
    Path directory;

    @Test
    void newVoterVotesEvenIfLeaderDiedBeforeConfirmingIt() throws Exception {
        Voter leader = new Voter(1, 0, "127.0.0.1", TestQuorum.freePort());
        Voter candidate = new Voter(2, 0, "127.0.0.1", TestQuorum.freePort());
        Voter fresh = new Voter(3, 7, "127.0.0.1", TestQuorum.freePort());
        try (RaftServer member = started(fresh, List.of());
                RaftServer other = started(candidate, List.of(candidate, leader))) {
            TestQuorum.await("the member accepts no entry", () -> takes(member, oldVoters(leader, candidate, fresh)));
            other.getServerRpc().addRaftPeers(List.of(RaftSetup.peer(fresh)));
            TestQuorum.await("the member does not vote", () -> votes(other, candidate, fresh));
        }
    }

    @Test
    @Tag("integration")
    void formerSoleVoterStartsAnElectionAfterLosingItsMajority() throws Exception {
        try (TestQuorum quorum = new TestQuorum(directory, 1).startAll()) {
            QuorumNode first = quorum.leader().node();
            TestQuorum.await(
                    "the controller is not recorded",
                    () -> first.image().controllers().size() == 1);
            ControllerImage added = TestQuorum.address(2);
            quorum.request(
                    AlterQuorumRequest.add(2, added.host(), added.controllerPort(), added.raftPort()),
                    AlterQuorumResponse.class);
            Voter second = quorum.start(2, List.of(quorum.configured().get(0), added))
                    .node()
                    .self();
            TestQuorum.await(
                    "the new controller is not a voter", () -> first.voters().size() == 2);
            quorum.kill(2);
            TestQuorum.await("the first voter leads without a majority", () -> !first.leads());
            // A member that has not received its confirmation starts no election itself. Its vote counts once it has an
            // entry.
            try (RaftServer unconfirmed = started(second, List.of())) {
                TestQuorum.await(
                        "the member accepts no entry",
                        () -> takes(unconfirmed, oldVoters(first.self(), second, second)));
                TestQuorum.await("the first voter does not lead again", first::leads);
            }
        }
    }

    private RaftServer started(Voter self, List<Voter> voters) throws IOException {
        QuorumConfig config = new QuorumConfig(
                self,
                voters,
                "127.0.0.1",
                directory.resolve(self.peerId()),
                Duration.ofSeconds(2),
                Duration.ofSeconds(4),
                50);
        RaftServer server = RaftSetup.newServer(
                config,
                new MetadataStateMachine(
                        1, new MetadataReplica(TestClusters.store(directory), TestClusters::unexpected)));
        server.start();
        return server;
    }

    private static boolean takes(RaftServer member, AppendEntriesRequestProto request) {
        try {
            return member.appendEntries(request).getResult() == AppendResult.SUCCESS;
        } catch (IOException e) {
            return false; // it is still starting
        }
    }

    /** Builds the leader's request to a joining member: the first log entry, with the old voters. */
    private static AppendEntriesRequestProto oldVoters(Voter leader, Voter candidate, Voter fresh) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request(leader, fresh))
                .setLeaderTerm(1)
                .setInitializing(true)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(0)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(RaftSetup.peer(leader).getRaftPeerProto())
                                .addPeers(RaftSetup.peer(candidate).getRaftPeerProto())))
                .build();
    }

    private static boolean votes(RaftServer from, Voter candidate, Voter fresh) {
        try {
            return from.getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(request(candidate, fresh))
                            .setCandidateTerm(3)
                            .setCandidateLastEntry(TermIndex.valueOf(1, 1).toProto())
                            .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | StatusRuntimeException e) {
            return false; // it rejected the request or timed out
        }
    }

    private static RaftRpcRequestProto request(Voter from, Voter to) {
        return ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(RaftSetup.peer(from).getId(), RaftSetup.GROUP),
                        RaftSetup.peer(to).getId())
                .build();
    }
}
