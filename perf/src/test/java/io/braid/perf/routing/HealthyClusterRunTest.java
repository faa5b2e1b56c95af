package io.braid.perf.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.braid.perf.routing.StrategyResult.Quiet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HealthyClusterRunTest {
    @Test
    void medianIsComputedPerMetric() {
        Quiet slow = new Quiet(9, 90, 400, 10);
        Quiet usual = new Quiet(2, 30, 300, 60);
        Quiet fast = new Quiet(1, 40, 200, 50);
        assertEquals(new Quiet(2, 40, 300, 50), HealthyClusterRun.median(List.of(slow, usual, fast)));
        assertEquals(new Quiet(1.5, 35, 250, 55), HealthyClusterRun.median(List.of(usual, fast)));
    }
}
