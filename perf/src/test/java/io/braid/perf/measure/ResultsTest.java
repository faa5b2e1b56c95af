package io.braid.perf.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
    @Test
    void casesAlternateAndTheWarmUpIsDiscarded() throws Exception {
        List<String> order = new ArrayList<>();
        List<ResultLine> lines = Results.alternate(List.of("a", "b"), 2, (name, round) -> {
            order.add(name + round);
            return new ResultLine(name).put("round", round);
        });
        assertThat(order).containsExactly("a0", "b0", "a1", "b1", "a2", "b2");
        assertThat(Results.values(Results.where(lines, "workload", "b"), "round"))
                .containsExactly(1.0, 2.0);
    }

    @Test
    void medianIsComputedPerMetric() {
        List<ResultLine> lines = List.of(run(9, 90), run(2, 30), run(1, 40));
        assertThat(Results.median(lines, "p50Ms")).isEqualTo(2);
        assertThat(Results.median(lines, "p99Ms")).isEqualTo(40);
        assertThat(Results.median(lines.subList(1, 3), "p99Ms")).isEqualTo(35);
        assertThat(Results.median(lines, "mbPerS")).isNaN();
    }

    private static ResultLine run(double p50Ms, double p99Ms) {
        return new ResultLine("load").put("p50Ms", p50Ms).put("p99Ms", p99Ms);
    }
}
