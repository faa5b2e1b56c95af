package io.braid.perf.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FirstWritesTest {
    private static final long MS = 1_000_000;

    private final FirstWrites writes = new FirstWrites(2);

    @Test
    void slowestPartitionDeterminesTheRecoveryTime() {
        writes.onAck(1, 5 * MS);
        writes.begin();
        writes.onAck(0, 20 * MS);
        assertThat(writes.allAfterMs(10 * MS)).isNaN();
        writes.onAck(1, 30 * MS);
        writes.onAck(1, 40 * MS);
        writes.onAck(0, 50 * MS);
        assertThat(writes.allAfterMs(10 * MS)).isEqualTo(20);
        assertThat(writes.allAfterMs(35 * MS)).isEqualTo(-5);
    }

    @Test
    void victimsAreConsecutiveNodes() {
        assertThat(FailoverRun.victims(2, 3, 1)).isEqualTo(List.of(2));
        assertThat(FailoverRun.victims(3, 3, 2)).isEqualTo(List.of(3, 1));
    }
}
