package io.braid.perf.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerTableTest {

    @Test
    void comparesBraidWithTheBestPeerOfEachRow() {
        List<Map<String, Object>> results = List.of(
                Map.of("broker", "braid", "topicsPerS", 100, "recordsPerS", 900, "readP50Ms", 6),
                Map.of("broker", "a", "topicsPerS", 400, "recordsPerS", 300, "readP50Ms", 9),
                Map.of("broker", "b", "topicsPerS", 10, "readP50Ms", 3));

        assertThat(PeerTable.of(1_000, results.stream().map(ResultLine::new).toList())
                        .lines())
                .containsExactly(
                        "| 1,000 topics | braid | a | b | Braid against the best peer |",
                        "|---|---|---|---|---|",
                        "| Creation with a first record, topics/s | 100 | 400 | 10 | **Loses, 4 times** |",
                        "| Writes, records/s | 900 | 300 | - | Wins, 3 times |",
                        "| Read of one topic, median, ms | 6 | 9 | 3 | **Loses, 2 times** |");
    }

    @Test
    void unfinishedStepCountsAsALoss() {
        List<Map<String, Object>> results = List.of(
                Map.of("broker", "braid", "stopped", "timed out", "partitionsMade", 2_000L),
                Map.of("broker", "a", "topicsPerS", 400));

        assertThat(PeerTable.of(9_000, results.stream().map(ResultLine::new).toList()))
                .contains("| - | 400 | **Loses: no result** |", "braid stopped with 2,000 topics: timed out.");
    }
}
