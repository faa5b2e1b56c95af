package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.operator.ShardStatus;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PreferredLeaderHandoverTest {
    private static ShardStatus shard(int id, long appendedBytes) {
        return new ShardStatus(id, true, 0, 0, 0, appendedBytes);
    }

    @Test
    void quietShardsGoFirst() {
        List<ShardStatus> here = List.of(shard(1, 500), shard(2, 10), shard(3, 0), shard(4, 90));

        assertThat(PreferredLeaderHandover.leastWritten(Set.of(1, 2, 4), here, 2))
                .containsExactly(2, 4);
        assertThat(PreferredLeaderHandover.leastWritten(Set.of(1, 2, 4), here, 8))
                .containsExactly(2, 4, 1);
    }
}
