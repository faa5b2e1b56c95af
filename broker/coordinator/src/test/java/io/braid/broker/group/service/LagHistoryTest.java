package io.braid.broker.group.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.page.LagSeries;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
    private static final long BEGIN_MS = 1_000_000_000;

    private final LagHistory history = new LagHistory();

    private void sample(int step, Map<String, Long> lags, String... unmeasured) {
        history.add(
                new GroupStats(
                        Map.of(),
                        lags.entrySet().stream()
                                .map(lag -> new GroupStats.Lag(lag.getKey(), "t", lag.getValue()))
                                .toList(),
                        Set.of(unmeasured)),
                BEGIN_MS + (long) step * LagHistory.STEP_MS);
    }

    @Test
    void stepsWithoutMeasurementAreUnknown() {
        sample(0, Map.of("other", 1L));
        sample(1, Map.of("g", 5L));
        sample(3, Map.of("g", 7L));
        sample(4, Map.of("g", 2L), "g");
        sample(5, Map.of("g", 9L));
        assertThat(history.of("g"))
                .isEqualTo(new LagSeries(
                        BEGIN_MS + LagHistory.STEP_MS,
                        LagHistory.STEP_MS,
                        List.of(5L, LagSeries.UNKNOWN, 7L, LagSeries.UNKNOWN, 9L)));
    }

    @Test
    void retainsOneHour() {
        for (int step = 0; step < 2 * LagHistory.STEPS; step++) {
            sample(step, Map.of("g", (long) step));
        }
        assertThat(history.of("g").lags()).hasSize(LagHistory.STEPS).first().isEqualTo((long) LagHistory.STEPS);

        sample(4 * LagHistory.STEPS, Map.of("new", 1L));
        assertThat(history.of("g")).isEqualTo(LagSeries.NONE);
        assertThat(history.of("new").lags()).containsExactly(1L);
    }

    @Test
    void shortLivedGroupsStayWithinGroupLimit() {
        sample(
                0,
                IntStream.range(0, LagHistory.MAX_GROUPS)
                        .mapToObj(group -> "g" + group)
                        .collect(Collectors.toMap(group -> group, group -> 1L)));
        sample(1, Map.of("late", 1L, "g0", 2L));
        assertThat(history.of("late")).isEqualTo(LagSeries.NONE);
        assertThat(history.of("g0").lags()).containsExactly(1L, 2L);

        sample(LagHistory.STEPS, Map.of("late", 1L));
        assertThat(history.of("late").lags()).containsExactly(1L);
    }
}
