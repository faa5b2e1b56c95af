package io.braid.broker.group.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CheckpointPass;
import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.ReplicaRecords;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointScheduleTest {
    private final CheckpointSchedule schedule = new CheckpointSchedule(100, false);

    @Test
    void shortLogIsNeverReplayedAndRarelyChecked() {
        long checkMs = 0;
        for (long start = 0; start < 1000; start += 50) {
            assertThat(schedule.isDue(log(start, start + 99))).isFalse();
            checkMs = schedule.nextCheckMs(log(start, start + 99));
        }
        assertThat(checkMs).isEqualTo(CheckpointSchedule.MAX_CHECK_MS);
    }

    @Test
    void longLogIsCheckedOftenOnlyWhileItGrows() {
        assertThat(LongStream.of(100, 100, 100, 101).map(end -> schedule.nextCheckMs(log(0, end))))
                .containsExactly(100L, 200L, 400L, 100L);
    }

    @ParameterizedTest
    @CsvSource({"0, 1199, false", "0, 1200, true", "990, 1000, false", "1000, 1000, true", "0, 999, true"})
    void checkpointIsReplacedAfterItsIntervalOrWhenTheLogLosesItsBatch(long start, long end, boolean due) {
        schedule.onPassed(
                new CheckpointPass.Result(Optional.of(new CoordinatorPosition(990, 1000, 0)), false, 200),
                log(0, 1000));
        assertThat(schedule.isDue(log(start, end))).isEqualTo(due);
    }

    @ParameterizedTest
    @CsvSource({"0, 1999, false", "0, 2000, true", "31000, 32999, false", "32000, 33000, true"})
    void declinedPassIsRarelyRepeated(long start, long end, boolean due) {
        schedule.onPassed(new CheckpointPass.Result(Optional.empty(), true, 200), log(0, 1000));
        assertThat(schedule.isDue(log(start, end))).isEqualTo(due);
    }

    @Test
    void existingCheckpointIsComparedEvenWithAnEmptyLog() {
        assertThat(new CheckpointSchedule(100, true).isDue(log(0, 0))).isTrue();
    }

    private static ReplicaRecords log(long start, long end) {
        return new ReplicaRecords(start, end, end, null);
    }
}
