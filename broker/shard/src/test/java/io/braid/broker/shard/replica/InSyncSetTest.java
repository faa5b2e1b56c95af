package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests the leader's ISR proposals and which replicas a commit requires meanwhile. Broker 1 leads. */
class InSyncSetTest {
    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final ShardReplica leader = ReplicaFixture.replica(1, store);

    private void lead(int epoch, Integer... inSync) throws Exception {
        leader.assign(f.assignment(1, epoch, inSync), f.nowMs);
        leader.advanceCommit();
    }

    @Test
    void followerThatCaughtUpJoins() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 1, 5));
        assertThat(leader.proposal(f.nowMs)).isEmpty();

        f.request(leader, f.fetch(2, 5, 2, 5));

        assertThat(leader.proposal(f.nowMs)).isPresent();
        assertThat(leader.proposal(f.nowMs)).as("one in flight").isEmpty();
    }

    @Test
    void followerWithoutTheStartOfThisEpochDoesNotJoin() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        lead(6, 1, 3);

        f.request(leader, f.fetch(2, 6, 2, 5));

        assertThat(leader.proposal(f.nowMs)).isEmpty();
    }

    @Test
    void followerThatLostEntriesDoesNotRejoinOnEarlierAcknowledgments() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));

        lead(5, 1);
        leader.tick(f.nowMs);
        assertThat(leader.proposal(f.nowMs)).isEmpty();
        f.request(leader, f.fetch(2, 5, 1, 5));
        assertThat(leader.proposal(f.nowMs)).isEmpty();

        f.request(leader, f.fetch(2, 5, 2, 5));
        assertThat(leader.proposal(f.nowMs)).isPresent();
    }

    @Test
    void deadOrFencedIncarnationIsNotProposed() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        f.request(leader, f.fetch(3, 5, 2, 5));
        f.brokerEpochs[2] = 22;
        f.fenced[3] = true;
        lead(5, 1);

        assertThat(leader.proposal(f.nowMs)).isEmpty();
    }

    @Test
    void followerLeavesWhenItLagsTooLongAndNotForAnIdleShard() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        f.nowMs += 10 * ReplicaFixture.LAG_MS;
        leader.tick(f.nowMs);
        assertThat(leader.proposal(f.nowMs)).as("idle").isEmpty();

        f.write(leader, TestBatches.plain(0, 1, 0));
        f.nowMs += ReplicaFixture.LAG_MS;
        leader.tick(f.nowMs);
        assertThat(leader.proposal(f.nowMs)).as("not yet").isEmpty();
        f.nowMs += 1;

        assertThat(leader.proposal(f.nowMs).map(Command.AlterShard::inSync))
                .contains(List.of(new Command.InSyncReplica(1, 11)));
    }

    @Test
    void followerThatKeepsUpWithAGrowingLogStaysInTheIsr() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        for (int i = 0; i < 30; i++) {
            long end = store.nextLsn();
            f.write(leader, TestBatches.plain(0, 1, 0));
            f.nowMs += ReplicaFixture.LAG_MS / 2;
            f.request(leader, f.fetch(2, 5, end, 5)); // always one entry behind
            leader.tick(f.nowMs);

            assertThat(leader.proposal(f.nowMs)).isEmpty();
        }
    }

    @Test
    void rejectedProposalIsRetriedAfterABackoff() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        Command.AlterShard proposal = leader.proposal(f.nowMs).orElseThrow();

        leader.onProposalResult(proposal, Errors.INELIGIBLE_REPLICA, f.nowMs);
        f.write(leader, TestBatches.plain(0, 1, 0));

        assertThat(leader.commitLsn())
                .as("the rejected member is no longer required")
                .isEqualTo(3);
        assertThat(leader.proposal(f.nowMs)).isEmpty();
        f.request(leader, f.fetch(2, 5, 3, 5));
        assertThat(leader.proposal(f.nowMs + 1000)).isPresent();
    }

    @Test
    void staleVersionIsRetriedWhenTheImageHasCaughtUp() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        Command.AlterShard proposal = leader.proposal(f.nowMs).orElseThrow();

        leader.onProposalResult(proposal, Errors.INVALID_UPDATE_VERSION, f.nowMs);
        assertThat(leader.proposal(f.nowMs + 1000)).isEmpty();
        lead(5, 1);
        f.request(leader, f.fetch(2, 5, 2, 5));

        Optional<Command.AlterShard> again = leader.proposal(f.nowMs + 1000);
        assertThat(again).isPresent();
        assertThat(again.get().version()).isGreaterThan(proposal.version());
    }

    @Test
    void proposalWithALostResponseAppliesUntilTheVersionChanges() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        Command.AlterShard lost = leader.proposal(f.nowMs).orElseThrow();
        leader.onProposalResult(lost, Errors.REQUEST_TIMED_OUT, f.nowMs);
        f.fenced[2] = true;
        leader.assign(f.assignmentAt(lost.version(), 1, 5, 1), f.nowMs);
        f.write(leader, TestBatches.plain(0, 1, 0));
        assertThat(leader.commitLsn())
                .as("the proposed member may already be in the ISR")
                .isEqualTo(2);

        // Broker 2 no longer qualifies, but another proposal is needed to resolve the unknown outcome.
        Command.AlterShard again = leader.proposal(f.nowMs + 1000).orElseThrow();
        assertThat(again.inSync()).containsExactly(new Command.InSyncReplica(1, 11));
        leader.onProposalResult(again, Errors.INELIGIBLE_REPLICA, f.nowMs + 1000);
        leader.advanceCommit();
        assertThat(leader.commitLsn()).isEqualTo(2);
        lead(5, 1);

        assertThat(leader.commitLsn()).isEqualTo(3);
    }
}
