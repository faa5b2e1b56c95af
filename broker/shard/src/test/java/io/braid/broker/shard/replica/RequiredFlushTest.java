package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.Durability;
import io.braid.log.config.FlushMode;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The entries that wait for an fsync on a leader and its follower. The follower's own setting is {@code replicated}. */
class RequiredFlushTest {
    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore firstDisk = new MemoryStore();
    private final MemoryStore secondDisk = new MemoryStore();
    private final ShardReplica first = ReplicaFixture.replica(1, firstDisk, FlushMode.GROUP);
    private final ShardReplica second = ReplicaFixture.replica(2, secondDisk, FlushMode.REPLICATED);

    @BeforeEach
    void electTheFirst() throws Exception {
        assign(f.assignment(1, 5, 1, 2));
    }

    @Test
    void writeIsCommittedOnlyAfterTheLeaderHasFlushedIt() throws Exception {
        PartitionAppend append = f.write(first, TestBatches.flushed(0));
        replicate();
        secondDisk.force();
        replicate();
        assertThat(first.commitLsn()).isLessThan(append.ackLsn());

        firstDisk.force();
        first.advanceCommit();

        assertThat(first.commitLsn()).isEqualTo(append.ackLsn());
    }

    @Test
    void writeIsCommittedOnlyAfterTheFollowerHasFlushedIt() throws Exception {
        PartitionAppend append = f.write(first, TestBatches.flushed(0));
        firstDisk.force();
        replicate();
        assertThat(first.commitLsn()).isLessThan(append.ackLsn());

        secondDisk.force();
        replicate();

        assertThat(first.commitLsn()).isEqualTo(append.ackLsn());
    }

    @Test
    void writesWithoutAcksAllAreCommittedWithoutAnFsync() throws Exception {
        f.write(first, TestBatches.flushed(0));
        replicate();
        firstDisk.force();
        secondDisk.force();

        PartitionAppend append = f.write(first, TestBatches.plain(0, 1, Durability.NONE));
        replicate();

        assertThat(first.commitLsn()).isEqualTo(append.ackLsn());
        assertThat(first.awaitsFlush()).isFalse();
        assertThat(second.awaitsFlush()).isFalse();
    }

    @Test
    void retryWaitsUntilTheOriginalIsFlushed() throws Exception {
        f.write(first, TestBatches.flushed(0));
        replicate();

        PartitionAppend retry = f.write(first, TestBatches.flushed(0));

        assertThat(retry.error()).isEqualTo(Errors.NONE);
        assertThat(retry.baseOffset()).isZero();
        assertThat(retry.ackLsn()).isGreaterThan(first.commitLsn());
    }

    @Test
    void retryAtTheNextLeaderWaitsUntilTheOriginalIsFlushed() throws Exception {
        f.write(first, TestBatches.flushed(0));
        replicate();
        assign(f.assignment(2, 6, 1, 2));

        PartitionAppend retry = f.write(second, TestBatches.flushed(0));
        secondDisk.force();
        f.follow(second, secondDisk, first, 1);
        f.follow(second, secondDisk, first, 1);
        assertThat(retry.ackLsn()).isGreaterThan(second.commitLsn());

        firstDisk.force();
        f.follow(second, secondDisk, first, 1);
        assertThat(retry.ackLsn()).isEqualTo(second.commitLsn());
    }

    @Test
    void everyThirdRecordWaitsWithFlushMessagesOfThree() throws Exception {
        for (int record = 1; record <= 7; record++) {
            f.write(first, TestBatches.plain(0, 1, new Durability(0, 3)));
            assertThat(first.awaitsFlush()).isEqualTo(record % 3 == 0);
            if (first.awaitsFlush()) {
                firstDisk.force();
            }
        }
    }

    @Test
    void onlyAFlushedLogCanWinARecoveryElection() throws Exception {
        f.write(first, TestBatches.flushed(0));
        replicate();

        second.assign(f.assignment(-1, 6), f.nowMs);
        assertThat(second.describeLog(false)).isEmpty();
        secondDisk.force();

        assertThat(second.describeLog(false).orElseThrow().end().endLsn()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(FlushMode.class)
    void followerOfAnOlderLeaderUsesItsOwnSetting(FlushMode own) throws Exception {
        ShardReplica follower = ReplicaFixture.replica(3, new MemoryStore(), own);
        follower.assign(f.assignment(1, 5, 1, 2), f.nowMs);
        f.write(first, TestBatches.plain(0, 1, Durability.NONE));

        follower.apply(
                new FetchResult(
                        0, Errors.NONE, 1, 5, 0, 0, 2, Optional.empty(), firstDisk.read(0, 2), Optional.empty()),
                f.nowMs);

        assertThat(follower.position().ackLsn()).isEqualTo(own == FlushMode.GROUP ? 0 : 2);
    }

    @Test
    void followerStaysInSyncWhileEachFsyncSpansSeveralFetches() throws Exception {
        for (long endMs = f.nowMs + 3 * ReplicaFixture.LAG_MS; f.nowMs < endMs; f.nowMs += 500) {
            f.write(first, TestBatches.plain(0, 1, new Durability(1, 1)));
            firstDisk.force();
            long ackLsn = Math.max(0, first.nextLsn() - 4);
            f.request(first, new ReplicaFetch(0, 2, f.brokerEpochs[2], 5, first.nextLsn() - 1, 5, ackLsn, 1 << 20));

            assertThat(first.proposal(f.nowMs)).isEmpty();
        }
    }

    private void assign(ShardAssignment assignment) throws Exception {
        first.assign(assignment, f.nowMs);
        second.assign(assignment, f.nowMs);
    }

    /** Copies the new entries, and acknowledges them as far as the follower may. */
    private void replicate() throws Exception {
        f.follow(first, firstDisk, second, 2);
        f.follow(first, firstDisk, second, 2);
    }
}
