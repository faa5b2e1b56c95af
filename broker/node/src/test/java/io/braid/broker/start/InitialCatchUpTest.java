package io.braid.broker.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.placement.ShardImage;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialCatchUpTest {
    private List<ShardImage> shards = List.of();
    private long nowMs;
    private final InitialCatchUp catchUp = new InitialCatchUp(1, () -> shards, () -> nowMs);

    @Test
    void waitsForEveryShardAndIgnoresLaterLag() {
        shards = List.of(shard(0, 2, 1, 2, 3), shard(7, 2, 2, 3));
        assertThat(catchUp.pending()).contains("broker 1 is not yet in sync for 1 of its shards, such as shard 7");
        shards = List.of(shard(0, 2, 1, 2, 3), shard(7, 2, 1, 2, 3));
        assertThat(catchUp.pending()).isEmpty();
        shards = List.of(shard(0, 2, 2, 3));
        assertThat(catchUp.pending()).isEmpty();
    }

    @Test
    void waitsForTheFirstLeadersAndIgnoresLaterElections() {
        shards = List.of(shard(0, 2, 1, 2), shard(4, ShardImage.NO_LEADER));
        assertThat(catchUp.leaderless()).contains("shard 4 has no leader yet");

        shards = List.of(shard(4, 2, 2), shard(5, ShardImage.NO_LEADER).withReplicas(List.of(2, 3)));
        assertThat(catchUp.leaderless()).isEmpty();

        shards = List.of(shard(4, ShardImage.NO_LEADER));
        assertThat(catchUp.leaderless()).isEmpty();
    }

    @Test
    void shardThatStaysLeaderlessDoesNotBlockARollout() {
        shards = List.of(shard(4, ShardImage.NO_LEADER));
        nowMs = InitialCatchUp.MAX_ELECTION_WAIT_MS - 1;
        assertThat(catchUp.leaderless()).isPresent();

        nowMs++;

        assertThat(catchUp.leaderless()).isEmpty();
    }

    @Test
    void isNotInSyncWhileNoShardHasALeader() {
        shards = List.of(shard(0, ShardImage.NO_LEADER), shard(4, ShardImage.NO_LEADER));
        nowMs = InitialCatchUp.MAX_ELECTION_WAIT_MS;
        assertThat(catchUp.pending().orElseThrow()).startsWith("none of the 2 shards of broker 1 has a leader");
        shards = List.of(shard(0, 1, 1), shard(4, ShardImage.NO_LEADER));
        assertThat(catchUp.pending()).isEmpty();
        shards = List.of(shard(0, 1, 1), shard(4, 3, 3));
        assertThat(catchUp.pending().orElseThrow()).endsWith("such as shard 4");
    }

    @Test
    void doesNotWaitForOtherBrokers() {
        shards = List.of(shard(0, 2, 1, 2), shard(1, ShardImage.NO_LEADER, 3), shard(2, ShardImage.NO_LEADER));
        assertThat(catchUp.pending()).isEmpty();
    }

    @Test
    void doesNotWaitForIncomingMovesOrForeignShards() {
        shards = List.of(
                shard(0, 2, 2, 3).withReplicas(List.of(1, 2, 3), List.of(1), List.of(3)),
                shard(1, 2, 2).withReplicas(List.of(2, 3)));
        assertThat(catchUp.pending()).isEmpty();
    }

    private static ShardImage shard(int id, int leader, Integer... isr) {
        return new ShardImage(id, List.of(1, 2, 3), List.of(isr), leader, 1, 1, leader);
    }
}
