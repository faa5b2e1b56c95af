package io.braid.perf.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SummaryTest {
    @Test
    void mediansAreComparedWithTheSmallestSize() {
        List<ResultLine> runs = List.of(run(10_000, 10L), run(1_000, 90.0), run(1_000, 10.0), run(1_000, 20.0));
        assertThat(ResultLine.parse(
                        Summary.of("kafka", Scenario.BACKLOG, runs).get(1).text()))
                .containsEntry("partitions", 10_000L)
                .containsEntry("recordsPerSRatio", 0.5)
                .doesNotContainKey("speedOfView");
    }

    private static ResultLine run(int partitions, Number speed) {
        return new ResultLine(Map.of("partitions", partitions, "recordsPerS", speed));
    }
}
