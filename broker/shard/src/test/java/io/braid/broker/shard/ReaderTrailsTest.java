package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReaderTrailsTest {
    private static final int KEY = 1;
    private final ReaderTrails trails = new ReaderTrails();

    @Test
    void expiryBetweenTwoReadersKeepsTheTrailOfTheLeadingOne() {
        assertThat(trails.onRead("a", KEY, 100, 0, 11, 80, 0)).isFalse();
        assertThat(trails.onRead("a", KEY, 101, 20, 31, 40, 0)).isTrue();
        assertThat(trails.onRead("a", KEY, 100, 80, 81, 90, 0)).isFalse();
    }

    @Test
    void newReaderLosesNothingUntilTheMarkMoves() {
        assertThat(trails.onRead("a", KEY, 100, 0, 11, 20, 0)).isFalse();
        assertThat(trails.onRead("a", KEY, 100, 20, 21, 30, 0)).isFalse();
        assertThat(trails.onRead("a", KEY, 100, 15, 16, 30, 0))
                .as("after a rebalance")
                .isFalse();
        assertThat(trails.onRead("a", KEY, 101, 30, 31, 40, 0)).isTrue();
        assertThat(trails.onRead("a", KEY, 101, 40, 41, 50, 0))
                .as("already reported")
                .isFalse();
    }

    @Test
    void trailExcusesNeitherEarlierOffsetsNorOtherSelectionsNorLateReturns() {
        assertThat(trails.onRead("a", KEY, 100, 0, 11, 20, 0)).isFalse();
        assertThat(trails.onRead("a", KEY, 100, 5, 11, 20, 0)).isTrue();
        assertThat(trails.onRead("a", KEY + 1, 100, 20, 21, 30, 0)).isTrue();
        assertThat(trails.onRead("a", KEY, 100, 15, 16, 17, ReaderTrails.REWIND_NS))
                .isTrue();
        assertThat(trails.onRead("a", KEY, 100, 20, 21, 30, ReaderTrails.REWIND_NS))
                .as("after a pause")
                .isFalse();
    }

    @Test
    void lookupExcusesAnOffsetUntilTheNextDeletion() {
        trails.onLookup(10);
        trails.onLookup(50);
        assertThat(trails.onRead("a", KEY, 100, 10, 11, 20, 0)).isFalse();
        trails.onDeletion();
        assertThat(trails.onRead("a", KEY, 100, 50, 51, 60, 0)).isTrue();
    }
}
