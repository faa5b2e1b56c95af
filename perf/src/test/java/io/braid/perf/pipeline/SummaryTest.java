package io.braid.perf.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SummaryTest {
    @Test
    void mediansAreComparedWithTheSmallestSize() {
        Summary summary = new Summary("kafka", Scenario.BACKLOG);
        summary.add(10_000, Map.of("recordsPerS", 10L));
        List.of(90.0, 10.0, 20.0).forEach(speed -> summary.add(1_000, Map.of("recordsPerS", speed)));

        assertThat(ResultLine.parse(summary.lines().get(1).text()))
                .containsEntry("partitions", 10_000L)
                .containsEntry("recordsPerSRatio", 0.5)
                .doesNotContainKey("speedOfView");
    }
}
