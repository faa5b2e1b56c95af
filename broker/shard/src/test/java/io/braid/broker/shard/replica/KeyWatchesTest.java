package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Drives conditional appends by key through a leader whose follower acknowledges on demand. A key is its own hash. */
class KeyWatchesTest {
    private static final long NONE = KeyVersion.NO_RECORD;

    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final ShardReplica leader = ReplicaFixture.replica(1, store);

    @BeforeEach
    void lead() throws Exception {
        leader.assign(f.assignment(1, 5, 1, 2), f.nowMs);
        write(0);
        commit();
    }

    private void commit() {
        f.request(leader, f.fetch(2, leader.leaderEpoch(), store.nextLsn(), leader.leaderEpoch()));
    }

    private int row() {
        return leader.find(TestBatches.TOPIC, 0);
    }

    private void write(int... keys) throws Exception {
        f.write(leader, TestBatches.plain(0, keys.length, 1).withKeys(1, keys));
    }

    private static PartitionAppend conditional(ClientAppend append, int key, long expected) {
        var version = new KeyVersion(TestBatches.TOPIC, 1, expected, 0);
        return append.withKeys(1, new int[] {key})
                .onlyIf(List.of(new KeyCheck(new byte[] {(byte) key}, key, version, KeyCheck.Mode.ALONE, 0)));
    }

    private static PartitionAppend conditional(int key, long expected) {
        return conditional(TestBatches.plain(0, 1, 1), key, expected);
    }

    /** Watches the key, and reports the result of a lookup in the committed log. */
    private PartitionAppend lookUp(PartitionAppend append, long found) {
        assertThat(leader.watchKeys(append, row())).as("needs no commit").isTrue();
        append.conditions().keys().get(0).onFound(KeyCheck.Found.at(found, 0, leader.highWatermark(row())));
        return append;
    }

    private long versionAfter(PartitionAppend append) {
        return append.conditions()
                .keys()
                .get(0)
                .versionAfter(append)
                .orElseThrow()
                .offset();
    }

    @Test
    void writesToOtherKeysDoNotDisturbAnAppend() throws Exception {
        PartitionAppend append = lookUp(conditional(TestBatches.plain(0, 3, 1), 7, NONE), NONE);
        write(IntStream.range(100, 100_100).toArray());

        f.write(leader, append);

        assertThat(append.awaitsKey()).isFalse();
        assertThat(versionAfter(append)).isEqualTo(100_003);
    }

    @Test
    void appendsToDifferentKeysDoNotWaitForEachOthersCommit() throws Exception {
        for (int key = 1; key <= 50; key++) {
            assertThat(f.write(leader, lookUp(conditional(key, NONE), NONE)).baseOffset())
                    .isEqualTo(key);
        }

        assertThat(leader.highWatermark(row())).isEqualTo(1);
    }

    @Test
    void writeAfterTheLookupRequiresAnotherOnceItIsCommitted() throws Exception {
        PartitionAppend append = lookUp(conditional(7, NONE), NONE);
        write(6, 7);

        assertThat(f.write(leader, append).awaitsKey()).isTrue();
        assertThat(leader.watchKeys(append, row())).isFalse();
        commit();
        f.write(leader, lookUp(append, 2));

        assertThat(append.error()).isEqualTo(KeyCondition.CONFLICT);
        assertThat(versionAfter(append)).isEqualTo(2);
        assertThat(store.partitions().nextOffset(row())).isEqualTo(3);
    }

    @Test
    void onlyOneOfTwoRivalsIsAppended() throws Exception {
        PartitionAppend first = lookUp(conditional(7, NONE), NONE);
        PartitionAppend second = lookUp(conditional(7, NONE), NONE);

        leader.append(List.of(first, second), f.nowMs);

        assertThat(first.baseOffset()).isEqualTo(1);
        assertThat(second.awaitsKey()).isTrue();
    }

    @Test
    void constantWritesToTheKeyDoNotDelayAConflict() throws Exception {
        PartitionAppend append = lookUp(conditional(0, NONE), 0);
        write(0);

        assertThat(f.write(leader, append).error()).isEqualTo(KeyCondition.CONFLICT);
        assertThat(append.ackLsn()).isLessThanOrEqualTo(leader.commitLsn());
    }

    @Test
    void uncommittedRecordsThatNoWatchCoversMustBeCommittedFirst() throws Exception {
        write(1);
        assertThat(leader.watchKeys(conditional(2, NONE), row())).isFalse();
        commit();
        write(3);
        assertThat(leader.watchKeys(conditional(4, NONE), row())).isFalse();
        commit();

        PartitionAppend timedOut = f.write(leader, lookUp(conditional(5, NONE), NONE));
        timedOut.conditions().keys().get(0).release();

        assertThat(leader.watchKeys(conditional(5, NONE), row())).isFalse();
    }

    @Test
    void batchWithUnknownKeysOrANewEpochVoidsTheLookup() throws Exception {
        PartitionAppend append = lookUp(conditional(7, NONE), NONE);
        f.write(leader, TestBatches.plain(0, 1, 1));
        assertThat(f.write(leader, append).awaitsKey()).isTrue();
        commit();

        lookUp(append, NONE);
        leader.assign(f.assignment(1, 6, 1, 2), f.nowMs);
        assertThat(f.write(leader, append).awaitsKey()).isTrue();
        assertThat(leader.watchKeys(append, row())).as("unsettled").isFalse();
        commit();

        assertThat(f.write(leader, lookUp(append, NONE)).baseOffset()).isEqualTo(2);
    }

    @Test
    void retryOfAnAppendedBatchSucceedsWhateverTheLookupFinds() throws Exception {
        f.write(leader, lookUp(conditional(TestBatches.sequenced(0, 0, 2, 1), 7, NONE), NONE));
        commit();
        PartitionAppend retry = lookUp(conditional(TestBatches.sequenced(0, 0, 2, 1), 7, NONE), 2);
        PartitionAppend undecided = lookUp(conditional(TestBatches.sequenced(0, 0, 2, 1), 7, NONE), 2);
        undecided.conditions().keys().get(0).onFound(KeyCheck.Found.failed(KeyCondition.UNDECIDED, "building"));

        assertThat(versionAfter(f.write(leader, retry))).isEqualTo(2);
        assertThat(f.write(leader, undecided).error()).isEqualTo(Errors.NONE);
        assertThat(store.partitions().nextOffset(row())).isEqualTo(3);
    }

    @Test
    void conflictThatANewerLeaderCouldContradictWaitsForANewEntry() throws Exception {
        PartitionAppend ahead = f.write(leader, lookUp(conditional(0, 9), 0));

        assertThat(ahead.ackLsn()).isEqualTo(leader.commitLsn() + 1);
        ahead.fail(Errors.NOT_LEADER_OR_FOLLOWER, null);
        assertThat(ahead.conditions().keys().get(0).versionAfter(ahead)).isEmpty();
    }
}
