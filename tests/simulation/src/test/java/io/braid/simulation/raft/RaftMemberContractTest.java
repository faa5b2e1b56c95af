package io.braid.simulation.raft;

import static io.braid.simulation.raft.TestMembers.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.MetadataState;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.raft.InitialSnapshot;
import io.braid.quorum.raft.RaftDirectory;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import io.braid.simulation.raft.TestMembers.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The behavior that a controller relies on, in both Ratis and the model. */
@Timeout(300)
class RaftMemberContractTest {
    @TempDir
    Path root;

    static List<Named<RaftMember.Factory>> implementations() {
        return List.of(
                Named.of("Ratis", RaftMember.RATIS),
                Named.of("model", new ModelGroup(new Random(1), System::nanoTime, (from, to) -> true)));
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void majorityCommitsAndSurvivesTheLossOfItsLeader(RaftMember.Factory factory) throws Exception {
        List<Voter> voters = List.of(TestMembers.voter(1), TestMembers.voter(2), TestMembers.voter(3));
        try (TestMembers members = new TestMembers(factory, root)) {
            Member alone = members.start(voters.get(0), voters);
            assertThat(RaftDirectory.formatted(members.directory(alone.voter())))
                    .isTrue();
            assertThat(alone.append(TestMembers.proposal()).get()).isEmpty();
            assertThat(alone.raft().setVoters(List.of(alone.voter())).get()).isFalse();
            assertThat(alone.raft().handOver(voters.get(1)).get()).isFalse();
            assertThat(alone.raft().leaderId()).isEqualTo(-1);
            assertThat(alone.raft().blank()).isTrue();

            members.start(voters.get(1), voters);
            members.start(voters.get(2), voters);
            members.awaitEverywhere(members.commit(7));
            assertThat(alone.raft().blank()).isFalse();
            assertThat(alone.replica().state().image().clusterId()).isEqualTo("test");

            Member leader = members.onLeader(m -> m.raft().leaderId()
                            == m.voter().nodeId()
                    && m.raft().info().voters().stream().allMatch(v -> v.logEndIndex() > 7 && v.silentMs() >= 0));
            members.stop(leader);
            assertThat(leader.append(TestMembers.proposal()).get()).isEmpty();
            MetadataState state = members.commit(7);
            assertThat(state).isNotEqualTo(leader.replica().state());

            Member restarted = members.start(leader.voter(), voters);
            assertThat(restarted.raft().blank()).isFalse();
            members.awaitEverywhere(state);
            assertThat(restarted.raft().info().leaderEpoch()).isGreaterThan(1);
        }
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void restoredMetadataMovesToANewVoter(RaftMember.Factory factory) throws Exception {
        Voter first = TestMembers.voter(1);
        Voter second = TestMembers.voter(2);
        MetadataState restored =
                MetadataState.EMPTY.apply(100, TestMembers.proposal()).state();
        try (TestMembers members = new TestMembers(factory, root)) {
            InitialSnapshot.write(restored, members.directory(first), TestMembers.topics(members.directory(first)));
            Member old = members.start(first, List.of(first));
            assertThat(old.replica().state()).isEqualTo(restored);
            MetadataState state = members.commit(1);
            assertThat(old.raft().info().commitIndex()).isGreaterThan(100);

            Member added = members.start(second, List.of());
            members.onLeader(m -> m.raft().setVoters(List.of(second, first)).join());
            members.awaitEverywhere(state);
            assertThat(old.raft().info().voters())
                    .extracting(QuorumInfo.VoterInfo::nodeId)
                    .containsExactly(1, 2);

            members.onLeader(m -> (m.equals(added) || m.raft().handOver(second).join())
                    && added.raft().setVoters(List.of(second)).join());
            until(() -> !old.replica().leads());
            members.stop(old);
            state = members.commit(1);

            members.stop(added);
            members.start(second, List.of());
            members.awaitEverywhere(state);
        }
    }
}
