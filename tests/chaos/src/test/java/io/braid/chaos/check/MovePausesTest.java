package io.braid.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MovePausesTest {
    @Test
    void pauseIsTheLongestGapThatOverlapsTheMove() {
        MovePauses pauses = new MovePauses();
        LongStream.of(0, 10, 20, 90, 100, 1_000, 1_010, 1_040, 1_050).forEach(pauses::onTransactionEnded);
        pauses.onMoved(5, 30);
        pauses.onMoved(1_000, 1_050);

        assertThat(pauses.pauseMs(0.5)).isEqualTo(30);
        assertThat(pauses.pauseMs(1)).isEqualTo(70);
        assertThat(pauses.usualGapMs()).isEqualTo(10);
    }
}
