package io.braid.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConditionsTest {
    private final List<Result> lines = new ArrayList<>();

    @BeforeEach
    void runThreeRounds() {
        for (int round = 1; round <= 3; round++) {
            lines.add(round("braid", round, 30, 1));
            lines.add(round("kafka", round, 30, 1));
        }
    }

    @Test
    void threeEqualRoundsOnAnIdleMachineHaveNoWarning() {
        assertThat(new Conditions(lines).warning()).isEmpty();
    }

    @Test
    void selectiveRerunIsReported() {
        lines.add(round("braid", 4, 30, 1));
        assertThat(page()).contains("the number of rounds varies");
    }

    @Test
    void busyMachineIsReportedWithItsRound() {
        lines.set(1, round("kafka", 1, 30, 80));
        assertThat(page()).contains("started on a busy machine", "Kafka, round 1: 80% of a core");
    }

    @Test
    void roundThatReachedItsDataLimitIsReported() {
        lines.set(0, round("braid", 1, 12, 1));
        assertThat(page()).contains("ended early", "Braid, round 1: 12 s");
    }

    private String page() {
        return new Report(lines, Map.of(), "").text();
    }

    private static Result round(String broker, int round, int seconds, int otherCpuPercent) {
        return new Result(Map.of(
                "workload", "replay-produce",
                "command", "replay produce --seconds 30",
                "broker", broker,
                "round", round,
                "seconds", seconds,
                "otherCpuPercentBefore", otherCpuPercent));
    }
}
