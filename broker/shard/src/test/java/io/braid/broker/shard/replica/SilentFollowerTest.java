package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.log.config.Durability;
import io.braid.log.config.FlushMode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SilentFollowerTest {
    /**
     * Broker 1 leads an idle shard since time 0, and all followers have caught up then. Each digit is a broker. A silent follower's last
     * request was long before; the others stay in contact. The last moment may bring an append.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "leaves an idle shard, 123, 123, 3, 0, 2001, 0, 12",
        "leaves a written shard, 123, 123, 3, 2, 2001, 1, 12",
        "has time to reach a new leader, 123, 123, 3, 2, 2000, 1, 123",
        "stays for min.insync.replicas, 123, 123, 3, 3, 2001, 1, 123",
        "stay if the leader may be cut off, 123, 123, 23, 1, 2001, 1, 123",
        "leave together, 12345, 12345, 45, 3, 2001, 1, 123",
        "stays as the second of two replicas, 12, 12, 2, 1, 2001, 1, 12",
        "stays in an idle shard of two replicas, 12, 12, 2, 1, 20000, 0, 12",
        "has lagged since its last contact, 12, 12, 2, 1, 20000, 1, 1",
        "does not join, 123, 1, 3, 1, 2001, 0, 12",
        "stay while they are in contact, 123, 123, '', 2, 20000, 1, 123"
    })
    void silentFollowerLeavesIfAnotherRemains(
            String name,
            String all,
            String isr,
            String silent,
            int minInSync,
            long nowMs,
            int appended,
            String expected) {
        ReplicaConfig config = new ReplicaConfig(1, FlushMode.GROUP, 10_000);
        LeaderState leader = leader(config, all, isr);
        for (int id : ids(all.substring(1))) {
            leader.onFetch(new ReplicaFetch(0, id, 7, 0, 1, 0, 1, 0), 1, 0);
            config.contact().onRequest(id, 1000, ids(silent).contains(id) ? -60_000 : nowMs - 1000);
        }
        if (minInSync > 0) {
            leader.hasEnoughInSync(Durability.replicated(minInSync));
        }
        leader.tick(1, nowMs);

        List<Integer> next = nextInSync(leader, 1 + appended, nowMs).orElse(ids(isr));

        assertThat(next).isEqualTo(ids(expected));
    }

    /** No follower has ever reached broker 1. Each pair of digits is a broker and another one that it has just reached. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "hands over, 123, 123, 23 32, 1, 2001, 23",
        "hands over to the last in-sync follower, 123, 13, 23, 1, 2001, 3",
        "waits for the followers' first requests, 123, 123, 23 32, 1, 2000, 123",
        "stays if the followers are down or cut off too, 123, 123, 44, 1, 2001, 123",
        "stays if a successor is unreachable, 123, 123, 23, 1, 2001, 123",
        "stays with the only copy of an acknowledged record, 123, 123, 23 32, 2, 2001, 123",
        "stays as one of two replicas, 12, 12, 32, 1, 2001, 12"
    })
    void leaderWithoutFollowersLeavesIfTheyReachEachOther(
            String name, String all, String isr, String links, long acknowledgedLsn, long nowMs, String expected) {
        ReplicaConfig config = new ReplicaConfig(1, FlushMode.GROUP, 10_000);
        LeaderState leader = leader(config, all, isr);
        leader.onAcknowledged(acknowledgedLsn);
        for (String link : links.split(" ", -1)) {
            config.contact().onReached(ids(link).get(0), ids(link.substring(1)), nowMs);
        }

        assertThat(nextInSync(leader, 2, nowMs).orElse(ids(isr))).isEqualTo(ids(expected));
        assertThat(leader.isLeaving()).isEqualTo(!expected.contains("1"));
    }

    private static LeaderState leader(ReplicaConfig config, String all, String isr) {
        List<ShardAssignment.Replica> replicas = ids(all).stream()
                .map(id -> new ShardAssignment.Replica(id, 7, true, false))
                .toList();
        return new LeaderState(
                config, new ShardAssignment(0, 1, 0, 0, replicas, ids(isr), 0, replicas.size(), -1), 1, 0);
    }

    private static Optional<List<Integer>> nextInSync(LeaderState leader, long endLsn, long nowMs) {
        return leader.proposal(1, endLsn, nowMs)
                .map(change -> change.inSync().stream()
                        .map(Command.InSyncReplica::brokerId)
                        .toList());
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }
}
