package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.table.AbortedRanges;
import io.braid.protocol.records.EndOfTransaction;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests transactions manually on in-memory logs. Broker 1 leads, and broker 2 follows. */
class TransactionalReplicaTest {
    private static final int EPOCH = 5;

    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final MemoryStore copy = new MemoryStore();
    private final ShardReplica leader = ReplicaFixture.replica(1, store);
    private final ShardReplica follower = ReplicaFixture.replica(2, copy);

    private void begin(Integer... inSync) throws Exception {
        leader.assign(f.assignment(1, EPOCH, inSync), f.nowMs);
        follower.assign(f.assignment(1, EPOCH, inSync), f.nowMs);
    }

    private int row(int partition) {
        return leader.find(TestBatches.TOPIC, partition);
    }

    private void end(boolean commit, int epoch, int... partitions) throws Exception {
        int[] rows = new int[partitions.length];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = row(partitions[i]);
        }
        leader.appendToEach(
                rows, EndOfTransaction.of(TestBatches.PRODUCER, (short) epoch, commit, 0, f.nowMs), false, f.nowMs);
        leader.advanceCommit();
    }

    private void replicate() throws Exception {
        for (int i = 0; i < 3; i++) {
            f.follow(leader, store, follower, 2);
        }
    }

    private static List<String> aborted(MemoryStore store, int row) {
        List<String> found = new ArrayList<>();
        AbortedRanges all = store.transactions().aborted(row);
        all.forEachIn(0, Long.MAX_VALUE, (producer, first) -> found.add(producer + " from " + first));
        return found;
    }

    @Test
    void readCommittedStopsAtAnOpenTransaction() throws Exception {
        begin(1);
        f.write(leader, TestBatches.plain(0, 2, 0));
        f.write(leader, TestBatches.transactional(0, 0, 0, 3, 0));
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.write(leader, TestBatches.transactional(1, 0, 0, 1, 0));

        assertThat(leader.highWatermark(row(0))).isEqualTo(6);
        assertThat(leader.lastStableOffset(row(0))).isEqualTo(2);
        end(true, 0, 0, 1);

        assertThat(leader.lastStableOffset(row(0))).isEqualTo(7);
        assertThat(leader.lastStableOffset(row(1))).isEqualTo(2);
        assertThat(store.transactions().isUnused()).isTrue();
    }

    @Test
    void markerTakesEffectOnceCommitted() throws Exception {
        begin(1, 2);
        f.write(leader, TestBatches.transactional(0, 0, 0, 3, 0));
        replicate();
        assertThat(leader.lastStableOffset(row(0))).isZero();

        end(false, 0, 0);
        assertThat(leader.lastStableOffset(row(0))).isZero();
        replicate();

        assertThat(leader.lastStableOffset(row(0))).isEqualTo(4);
        assertThat(follower.lastStableOffset(follower.find(TestBatches.TOPIC, 0)))
                .isEqualTo(4);
        assertThat(aborted(store, row(0))).containsExactly("7 from 0");
        assertThat(aborted(copy, follower.find(TestBatches.TOPIC, 0))).containsExactly("7 from 0");
    }

    @Test
    void truncatedMarkerIsRewrittenByTheNextLeader() throws Exception {
        begin(1, 2);
        f.write(leader, TestBatches.transactional(0, 0, 0, 3, 0));
        replicate();
        end(true, 0, 0);

        follower.assign(f.assignment(2, EPOCH + 1, 2), f.nowMs);
        follower.advanceCommit();

        int row = follower.find(TestBatches.TOPIC, 0);
        assertThat(follower.lastStableOffset(row)).isZero();
        assertThat(copy.transactions().firstOffset(row, TestBatches.PRODUCER)).isZero();
        follower.appendToEach(
                new int[] {row},
                EndOfTransaction.of(TestBatches.PRODUCER, (short) 0, true, 0, f.nowMs),
                false,
                f.nowMs);
        follower.advanceCommit();
        assertThat(follower.lastStableOffset(row)).isEqualTo(4);
    }

    @Test
    void sequencesContinueInTheSameEpochAndRestartInTheNext() throws Exception {
        begin(1);
        f.write(leader, TestBatches.transactional(0, 0, 0, 3, 0));
        end(true, 0, 0);
        assertThat(f.write(leader, TestBatches.transactional(0, 0, 3, 2, 0)).error())
                .isEqualTo(Errors.NONE);
        end(true, 1, 0);

        assertThat(f.write(leader, TestBatches.transactional(0, 0, 5, 1, 0)).error())
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(f.write(leader, TestBatches.transactional(0, 1, 5, 1, 0)).error())
                .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(f.write(leader, TestBatches.transactional(0, 1, 0, 1, 0)).error())
                .isEqualTo(Errors.NONE);
    }

    @Test
    void producerCannotWriteOutsideItsOpenTransaction() throws Exception {
        begin(1);
        f.write(leader, TestBatches.transactional(0, 0, 0, 1, 0));

        assertThat(f.write(leader, TestBatches.sequenced(0, 1, 1, 0)).error()).isEqualTo(Errors.INVALID_TXN_STATE);
        end(true, 0, 0);
        assertThat(f.write(leader, TestBatches.sequenced(0, 1, 1, 0)).error()).isEqualTo(Errors.NONE);
    }
}
