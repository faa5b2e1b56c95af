package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the leader's responses to followers, including diverging ones. Broker 1 leads. */
class FollowerFetchTest {
    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final ShardReplica leader = ReplicaFixture.replica(1, store);

    private void lead(int epoch, Integer... inSync) throws Exception {
        leader.assign(f.assignment(1, epoch, inSync), f.nowMs);
        leader.advanceCommit();
    }

    @ParameterizedTest(name = "broker {0} incarnation {1} leader epoch {2}: {3}")
    @CsvSource({
        "2, 12, 5, NONE",
        "2, 11, 5, STALE_BROKER_EPOCH",
        "2, 99, 5, NONE",
        "2, 12, 4, FENCED_LEADER_EPOCH",
        "2, 12, 6, UNKNOWN_LEADER_EPOCH",
        "4, 12, 5, NOT_LEADER_OR_FOLLOWER",
    })
    void rejectsInvalidFollowers(int broker, long incarnation, int leaderEpoch, Errors expected) throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));

        FetchResult response = f.request(leader, new ReplicaFetch(0, broker, incarnation, leaderEpoch, 0, -1, 0, 1));

        assertThat(response.error()).isEqualTo(expected);
        assertThat(response.leaderId()).isEqualTo(1);
        assertThat(response.leaderEpoch()).isEqualTo(5);
    }

    @Test
    void newerIncarnationResetsTheFollowersProgress() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 1, 5));
        f.request(leader, new ReplicaFetch(0, 2, 99, 5, 0, -1, 0, 1));

        FetchResult dead = f.request(leader, f.fetch(2, 5, 2, 5));

        assertThat(dead.error()).isEqualTo(Errors.STALE_BROKER_EPOCH);
        assertThat(leader.commitLsn()).isEqualTo(1);
    }

    @Test
    void divergingFetchIsIgnored() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));

        f.request(leader, f.fetch(2, 5, 2, 4));

        assertThat(leader.commitLsn()).isZero();
    }

    @Test
    void pipelinedFetchRequiresAMatchedLog() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        ReplicaFetch ahead = new ReplicaFetch(0, 2, 12, 5, 2, ReplicaFetch.CONTINUES, 1, 1);

        assertThat(f.request(leader, ahead).error()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        f.request(leader, f.fetch(2, 5, 0, -1));

        assertThat(f.request(leader, ahead).error()).isEqualTo(Errors.NONE);
        assertThat(leader.commitLsn()).isEqualTo(1);
    }
}
