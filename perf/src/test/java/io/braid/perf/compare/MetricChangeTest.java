package io.braid.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricChangeTest {
    /** The release always measures 99 and 101. */
    @ParameterizedTest
    @CsvSource({
        "mbPerS, 80, 90, true",
        "mbPerS, 110, 120, false",
        "mbPerS, 50, 100, false",
        "mbPerS, 96, 97, false",
        "cpuSecondsPerGb, 110, 120, true",
        "cpuSecondsPerGb, 80, 90, false"
    })
    void onlyALossBeyondTheNoiseAndTheToleranceIsARegression(String field, int first, int second, boolean regressed) {
        List<Map<String, Object>> lines = List.of(
                Map.of("case", "load", "broker", "release", field, 99),
                Map.of("case", "load", "broker", "release", field, 101),
                Map.of("case", "load", "broker", "braid", field, first),
                Map.of("case", "load", "broker", "braid", field, second),
                Map.of("case", "other", "broker", "braid", field, 100));
        assertThat(MetricChange.of("load", lines.stream().map(ResultLine::new).toList()))
                .extracting(change -> change.regressed(5))
                .containsExactly(regressed);
    }
}
