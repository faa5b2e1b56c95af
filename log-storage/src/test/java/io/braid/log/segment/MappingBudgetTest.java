package io.braid.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MappingBudgetTest {
    private final MappingBudget budget = new MappingBudget(16);

    @Test
    void oldSegmentsLeaveRoomForNewOnes() {
        assertThat(acquireAll(false)).isEqualTo(14);
        assertThat(acquireAll(true)).isEqualTo(2);
    }

    @Test
    void kernelThatRefusedIsNotAskedAgainAtThatLevel() {
        for (int i = 0; i < 8; i++) {
            budget.tryAcquire(true);
        }

        budget.onRefused();
        budget.release();

        assertThat(acquireAll(true)).isZero();
        budget.release();
        assertThat(acquireAll(true)).isEqualTo(1);
    }

    @Test
    void kernelLimitIsReadCompletely() {
        assertThat(FileMapping.kernelLimit()).isGreaterThan(1000);
    }

    private long acquireAll(boolean newSegment) {
        return Stream.generate(() -> budget.tryAcquire(newSegment))
                .takeWhile(acquired -> acquired)
                .count();
    }
}
