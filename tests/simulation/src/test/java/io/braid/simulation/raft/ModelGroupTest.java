package io.braid.simulation.raft;

import static io.braid.simulation.raft.TestMembers.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.MetadataState;
import io.braid.quorum.raft.Voter;
import io.braid.simulation.raft.TestMembers.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults that the contract test cannot inject into Ratis. */
@Timeout(300)
class ModelGroupTest {
    @TempDir
    Path root;

    @Test
    void leaderThatReceivesNothingIsReplacedAndLosesItsLaterProposals() throws Exception {
        AtomicInteger unreachable = new AtomicInteger(-1);
        ModelGroup group = new ModelGroup(new Random(1), System::nanoTime, (from, to) -> to != unreachable.get());
        List<Voter> voters = List.of(TestMembers.voter(1), TestMembers.voter(2), TestMembers.voter(3));
        try (TestMembers members = new TestMembers(group, root)) {
            for (Voter voter : voters) {
                members.start(voter, voters);
            }
            Member isolated = members.onLeader(any -> true);

            unreachable.set(isolated.voter().nodeId());
            until(() -> group.leader().orElse(unreachable.get()) != unreachable.get());

            assertThat(isolated.append(TestMembers.proposal()).get()).isEmpty();
            assertThat(isolated.replica().leads()).isFalse();
            assertThat(members.onLeader(any -> true).replica().state()).isEqualTo(MetadataState.EMPTY);
            MetadataState state = members.commit(7);
            assertThat(isolated.replica().state()).isEqualTo(MetadataState.EMPTY);
            unreachable.set(-1);
            members.awaitEverywhere(state);
        }
    }
}
