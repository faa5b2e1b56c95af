package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command.AlterShard;
import io.braid.controller.Command.InSyncReplica;
import io.braid.image.placement.ShardImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InSyncWithdrawalTest {
    private static final int SELF = 1;

    private final InSyncWithdrawal corrupted = new InSyncWithdrawal(SELF, true, false);

    /** Returns the shard at a version, with replicas on brokers 1 to 3 whose epochs are ten times their ids. */
    private static ShardAssignment shard(int version, int leader, Integer... inSync) {
        return new ShardAssignment(
                7,
                leader,
                5,
                version,
                Stream.of(1, 2, 3)
                        .map(id -> new ShardAssignment.Replica(id, id * 10L, true, false))
                        .toList(),
                List.of(inSync),
                100 + version,
                3,
                -1);
    }

    @Test
    void intactReplicaProposesNothingAndMayLead() {
        InSyncWithdrawal whole = new InSyncWithdrawal(SELF, false, false);
        whole.onImage(shard(1, SELF, 1, 2));
        assertThat(whole.proposal(0)).isEmpty();
        assertThat(whole.refusesToLead()).isFalse();
    }

    @Test
    void replicaThatFindsALossLaterWithdrawsOnlyIfItIsInSync() {
        InSyncWithdrawal replica = new InSyncWithdrawal(SELF, false, false);
        replica.onImage(shard(1, 2, 2));
        replica.onLostEntries();
        assertThat(replica.refusesToLead()).isFalse();

        replica.onImage(shard(2, 2, 1, 2));
        replica.onLostEntries();
        assertThat(replica.refusesToLead()).isTrue();
        assertThat(replica.proposal(0)).isPresent();
    }

    @Test
    void leaderThatLostEntriesProposesAnIsrWithoutItself() {
        corrupted.onImage(shard(4, SELF, 1, 2, 3));
        assertThat(corrupted.refusesToLead()).isTrue();
        assertThat(corrupted.proposal(0))
                .contains(
                        new AlterShard(SELF, 10, 7, 5, 4, List.of(new InSyncReplica(2, 20), new InSyncReplica(3, 30))));
    }

    @Test
    void followerThatLostEntriesAlsoLeavesTheIsr() {
        corrupted.onImage(shard(4, 2, 1, 2));
        assertThat(corrupted.proposal(0)).isPresent();
    }

    @Test
    void replicaWithAFullDiskLeavesUnlessSpaceIsFreed() {
        InSyncWithdrawal full = new InSyncWithdrawal(SELF, false, false);
        full.onImage(shard(4, 2, 1, 2));
        full.onFull();
        full.onAppended();
        assertThat(full.proposal(0)).isEmpty();
        full.onFull();
        assertThat(full.proposal(0)).isPresent();
        full.onResult(0);

        full.onImage(shard(5, 2, 2));
        full.onImage(shard(6, 2, 2, 1)); // The replica has caught up.
        assertThat(full.proposal(2_000)).isEmpty();
    }

    @Test
    void lastMemberStaysDespiteAFullDisk() {
        InSyncWithdrawal full = new InSyncWithdrawal(SELF, false, false);
        full.onImage(shard(4, SELF, 1));
        full.onFull();
        assertThat(full.proposal(0)).isEmpty();
        assertThat(full.refusesToLead()).isFalse();
    }

    @Test
    void proposalIsRetriedOnlyAfterAResponseAndABackoff() {
        corrupted.onImage(shard(4, SELF, 1, 2));
        assertThat(corrupted.proposal(0)).isPresent();
        assertThat(corrupted.proposal(60_000)).isEmpty();
        corrupted.onResult(60_000);
        assertThat(corrupted.proposal(60_500)).isEmpty();
        assertThat(corrupted.proposal(61_000)).isPresent();
        corrupted.onResult(61_000);
        corrupted.onImage(shard(5, SELF, 1, 2));
        assertThat(corrupted.proposal(61_001)).as("a newer image").isPresent();
    }

    @Test
    void replicaMayLeadAgainAfterLeavingTheIsr() {
        corrupted.onImage(shard(4, SELF, 1, 2));
        corrupted.onImage(shard(5, 2, 2));
        corrupted.onImage(shard(4, SELF, 1, 2)); // A late image.
        assertThat(corrupted.refusesToLead()).isFalse();
        corrupted.onImage(shard(6, SELF, 2, 1));
        assertThat(corrupted.refusesToLead()).isFalse();
        assertThat(corrupted.proposal(0)).isEmpty();
    }

    @Test
    void lastMemberLeavesAnEmptyIsrInsteadOfLeading() {
        corrupted.onImage(shard(4, ShardImage.NO_LEADER, 1));
        assertThat(corrupted.proposal(0)).isEmpty();
        corrupted.onImage(shard(5, SELF, 1));
        assertThat(corrupted.proposal(0).orElseThrow().inSync()).isEmpty();
    }

    @Test
    void replicaWhoseLogFailsLeavesUnlessItIsTheLast() {
        InSyncWithdrawal failing = new InSyncWithdrawal(SELF, false, false);
        failing.onImage(shard(4, SELF, 1));
        failing.onFailed();
        assertThat(failing.proposal(0)).isEmpty();
        failing.onImage(shard(5, SELF, 1, 3));
        assertThat(failing.proposal(0)).isPresent();
    }

    @Test
    void replicaThatLostEntriesFetchesOnlyAfterItHasLeftTheIsr(@TempDir Path dir) throws Exception {
        try (ManualShard shard = new ManualShard(dir, 1)) {
            shard.assign(ManualShard.assignment(1, 0, 1, 2));
            var unused = shard.append(TestBatches.plain(0, 1, 1));
            shard.settle();
            Files.createFile(
                    dir.resolve("broker-1/shards/0/gap-0-1-" + shard.log().nextLsn()));
            shard.reopen();

            ShardAssignment member = ManualShard.assignment(2, 1, 1, 2);
            shard.assign(member);
            assertThat(shard.host.following().position().error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);

            shard.assign(new ShardAssignment(
                    0,
                    2,
                    1,
                    2,
                    member.replicas(),
                    List.of(2),
                    2,
                    member.replicas().size(),
                    -1));
            assertThat(shard.host.following().position().error()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        }
    }
}
