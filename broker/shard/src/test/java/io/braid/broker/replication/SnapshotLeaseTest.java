package io.braid.broker.replication;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.placement.ShardImage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotLeaseTest {
    private static final List<Integer> LEADER = List.of(1);
    private static final List<Integer> BOTH = List.of(1, 2);
    private static final ShardImage COPYING = shard(BOTH, LEADER, 0, 0);

    private final SnapshotLease lease = new SnapshotLease(2, COPYING, 0);

    @ParameterizedTest
    @CsvSource({"0, false, 60", "30, false, 180", "3600, false, 600", "3600, true, 60"})
    void outlastsTheCopyForABoundedTime(long copySeconds, boolean fenced, long keptSeconds) {
        lease.onRead(SECONDS.toNanos(copySeconds));
        long endNs = SECONDS.toNanos(copySeconds + keptSeconds);

        assertThat(lease.hasEnded(COPYING, fenced, endNs)).isFalse();
        assertThat(lease.hasEnded(COPYING, fenced, endNs + 1)).isTrue();
    }

    @Test
    void endsWhenTheFollowerJoinsOrIsRemovedOrTheLeaderEpochChanges() {
        assertThat(List.of(shard(BOTH, BOTH, 0, 1), shard(LEADER, LEADER, 0, 1), shard(BOTH, LEADER, 1, 1)))
                .allMatch(shard -> lease.hasEnded(shard, false, 0));
        assertThat(lease.hasEnded(shard(BOTH, LEADER, 0, 1), false, 0)).isFalse();
    }

    @Test
    void anIsrThatPredatesTheCopyDoesNotEndIt() {
        ShardImage stale = shard(BOTH, BOTH, 0, 0);

        assertThat(new SnapshotLease(2, stale, 0).hasEnded(stale, false, 0)).isFalse();
    }

    private static ShardImage shard(List<Integer> replicas, List<Integer> isr, int leaderEpoch, int version) {
        return new ShardImage(0, replicas, isr, 1, leaderEpoch, version, 1, List.of(), List.of());
    }
}
