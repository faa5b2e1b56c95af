package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ShardCutTest {
    private static final long LONG_LEASE_MS = 600_000;
    private TwoBrokers brokers;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
    }

    @AfterEach
    void stop() throws Exception {
        brokers.close();
    }

    private ShardCut cut(long leaseMs) {
        return ShardCut.take(brokers.leader, brokers.shard, 0, leaseMs).join();
    }

    @Test
    void onlyEntriesInTheSnapshotCommitBeforeTheRelease() throws Exception {
        var earlier = brokers.append(TestBatches.plain(0, 3, 2));
        TwoBrokers.WAIT.until(brokers::replicate);
        try (ShardCut cut = cut(LONG_LEASE_MS)) {
            var later = brokers.append(TestBatches.plain(0, 2, 2));
            TwoBrokers.WAIT.until(brokers::replicate);
            brokers.replicate();
            assertThat(earlier.get().error()).isEqualTo(Errors.NONE);
            assertThat(brokers.read(brokers.leader, false).highWatermark()).isEqualTo(3);
            assertThatThrownBy(() -> cut(LONG_LEASE_MS)).hasMessageContaining("another restore point");
            assertThat(later).isNotDone();
            cut.release().get();
            assertThat(later.get().error()).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void soleInSyncReplicaHoldsCommitsUntilClosed() throws Exception {
        brokers.controller.apply(
                new Command.FenceBroker(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()]));
        brokers.apply();
        ShardCut cut = cut(LONG_LEASE_MS);
        var later = brokers.append(TestBatches.plain(0, 2, 1));
        brokers.append(TestBatches.plain(0, 1, 0)).get();
        assertThat(brokers.read(brokers.leader, false).highWatermark()).isZero();
        assertThat(later).isNotDone();
        cut.close();
        assertThat(later.get().error()).isEqualTo(Errors.NONE);
    }

    @Test
    void expiredLeaseResumesCommitsAndFailsTheCut() throws Exception {
        try (ShardCut cut = cut(20)) {
            brokers.replicateUntil(brokers.append(TestBatches.plain(0, 2, 2)));
            assertThatThrownBy(() -> cut.release().get()).hasMessageContaining("resumed commits");
        }
    }

    @Test
    void leaderChangeFailsTheCut() throws Exception {
        try (ShardCut cut = cut(LONG_LEASE_MS)) {
            brokers.elect(brokers.followerId());
            brokers.apply();
            assertThatThrownBy(() -> cut.release().get()).hasMessageContaining("changed its leader");
        }
    }
}
