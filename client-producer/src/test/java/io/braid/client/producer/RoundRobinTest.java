package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundRobinTest {
    @Test
    void limitsItsCountersAndStillUsesEveryPartition() {
        RoundRobin partitioner = new RoundRobin(10);
        Set<Integer> used = new HashSet<>();

        for (int i = 0; i < 1_000; i++) {
            used.add(partitioner.partition("t" + i, null, 2));
        }

        assertThat(partitioner.size()).isLessThanOrEqualTo(10);
        assertThat(used).containsExactlyInAnyOrder(0, 1);
        assertThat(partitioner.partition("t", null, 2) + partitioner.partition("t", null, 2))
                .isOne();
    }
}
