package io.braid.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepetitionsTest {
    private final Repetitions<String> lines = new Repetitions<>(100);

    private boolean isNew(String line, long nowMs) {
        return lines.isNew(Repetitions.kindOf(line), line, nowMs);
    }

    @ParameterizedTest
    @CsvSource({
        "refused connection=17 remote=/10.0.0.1:4711, refused connection=# remote=/#.#.#.#:#",
        "7, #",
        "a1b22c, a#b#c",
        "no number, no number",
        "'', ''"
    })
    void kindIsTheLineWithoutItsNumbers(String line, String kind) {
        assertThat(Repetitions.kindOf(line)).isEqualTo(kind);
    }

    @Test
    void kindUsesOnlyTheStartOfALongLine() {
        assertThat(Repetitions.kindOf("x".repeat(10_000))).hasSizeLessThan(1_000);
    }

    @Test
    void linesThatDifferInNumbersOnlyAreShownOnceAndCounted() {
        assertThat(isNew("refused connection=1 remote=/10.0.0.1:4711", 0)).isTrue();
        assertThat(isNew("refused connection=2 remote=/10.0.0.2:4712", 1)).isFalse();
        assertThat(isNew("accepted connection=2", 1)).isTrue();
        assertThat(isNew("refused connection=3 remote=/10.0.0.3:1", 2)).isFalse();

        assertThat(lines.due(99)).isEmpty();
        assertThat(lines.due(100))
                .containsExactly(new Repetitions.Suppressed<>(2, "refused connection=3 remote=/10.0.0.3:1"));
    }

    @Test
    void persistentKindIsReportedAtGrowingIntervals() {
        isNew("a", 0);
        List<Integer> told = new ArrayList<>();
        for (int ms = 1; ms <= 1600; ms++) {
            assertThat(isNew("a", ms)).isFalse();
            if (ms % 100 == 0 && !lines.due(ms).isEmpty()) {
                told.add(ms);
            }
        }
        assertThat(told).containsExactly(100, 300, 700, 1500);
        assertThat(lines.due(1700)).extracting(Repetitions.Suppressed::count).containsExactly(100);
        assertThat(isNew("a", 1701)).isTrue();
    }

    @Test
    void kindIsNewAgainAfterAPause() {
        isNew("a", 0);
        assertThat(lines.due(100)).isEmpty();
        assertThat(lines.isEmpty()).isTrue();
        assertThat(isNew("a", 101)).isTrue();
    }

    @Test
    void numberOfTrackedKindsIsLimited() {
        for (int i = 0; i < 2 * Repetitions.MAX_KINDS; i++) {
            assertThat(isNew("x".repeat(i % 390) + "y".repeat(i / 390), 0)).isTrue();
        }
        assertThat(isNew("one more", 0)).isTrue();
        assertThat(isNew("one more", 0)).isTrue();
    }
}
