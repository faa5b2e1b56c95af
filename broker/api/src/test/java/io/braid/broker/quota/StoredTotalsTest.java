package io.braid.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class StoredTotalsTest {
    private final StoredTotals totals = new StoredTotals();

    @Test
    void totalsAreKnownOnceAllBrokersHaveReported() {
        totals.report(1, Map.of("a.", 10L), 0);
        assertThat(totals.of(Set.of(1, 2), 0)).isEmpty();
        totals.report(2, Map.of("a.", 5L, "b.", 7L), 0);
        assertThat(totals.of(Set.of(1, 2), 0)).contains(Map.of("a.", 15L, "b.", 7L));
    }

    @Test
    void removedBrokerIsIgnoredAndStaleReportMakesTotalsUnknown() {
        totals.report(1, Map.of("a.", 10L), 0);
        totals.report(2, Map.of("a.", 5L, "b.", 7L), 0);
        assertThat(totals.of(Set.of(1), 0)).contains(Map.of("a.", 10L));
        assertThat(totals.of(Set.of(1), StoredTotals.MAX_REPORT_AGE_MS)).isPresent();
        assertThat(totals.of(Set.of(1), StoredTotals.MAX_REPORT_AGE_MS + 1)).isEmpty();
        assertThat(totals.of(Set.of(1, 2), 0)).isEmpty();
    }

    @Test
    void totalsEqualSumOfLatestReports() {
        Random random = new Random(7);
        Map<Integer, Map<String, Long>> last = new HashMap<>();
        for (int step = 0; step < 2_000; step++) {
            int broker = random.nextInt(5);
            Map<String, Long> bytes = new HashMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                bytes.put("p" + random.nextInt(6), 1L + random.nextInt(100));
            }
            last.put(broker, bytes);
            totals.report(broker, bytes, step);
            if (random.nextInt(20) == 0) {
                last.remove(random.nextInt(5));
            }
            Map<String, Long> expected = last.values().stream()
                    .flatMap(one -> one.entrySet().stream())
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Long::sum));
            assertThat(totals.of(Set.copyOf(last.keySet()), step)).contains(expected);
        }
    }
}
