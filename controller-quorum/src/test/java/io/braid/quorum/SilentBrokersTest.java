package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SilentBrokersTest {
    private static final long MS = 1_000_000;
    private static final Liveness.Expired THIRD = new Liveness.Expired(3, 7);

    private SilentBrokers brokers =
            new SilentBrokers(LivenessConfig.DEFAULT.withEarlyFencing(Duration.ofMillis(500)), 50 * MS, 0);
    private long nowMs;

    /** Advances the time while some brokers send heartbeats, and returns the silent brokers. */
    private List<Liveness.Expired> run(long ms, int... heard) {
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            nowMs += 50;
            brokers.tick(nowMs * MS);
            if (nowMs % 500 == 0) {
                Arrays.stream(heard).forEach(id -> brokers.onHeartbeat(id, 7, nowMs * MS));
            }
        }
        return brokers.silent();
    }

    private void assertSilentAfter(long ms) {
        assertThat(run(ms - 50, 1, 2)).isEmpty();
        assertThat(run(50, 1, 2)).containsExactly(THIRD);
    }

    @Test
    void punctualBrokerIsSilentBeforeItsSessionExpires() {
        run(5000, 1, 2, 3);
        assertSilentAfter(1750);
    }

    @Test
    void newBrokerGetsItsEntireSession() {
        run(1000, 1, 2, 3);
        assertSilentAfter(3000);
    }

    @Test
    void explicitSessionTimeoutIsHonored() {
        brokers = new SilentBrokers(LivenessConfig.DEFAULT, 50 * MS, 0);
        run(5000, 1, 2, 3);
        assertSilentAfter(3000);
    }

    @Test
    void controllerThatHearsOnlyItsOwnBrokerSuspectsNone() {
        run(5000, 1, 2, 3);
        assertThat(run(2500, 1)).isEmpty();
    }

    @Test
    void brokerThatPausedGetsMoreTimeForAWhile() {
        run(5000, 1, 2, 3);
        run(2000, 1, 2);
        brokers.ignore(3);
        assertThat(brokers.silent()).isEmpty();
        run(500, 1, 2, 3);
        assertThat(run(3000, 1, 2)).isEmpty();
        run(61_000, 1, 2, 3);
        assertSilentAfter(1750);
    }

    @ParameterizedTest
    @ValueSource(longs = {1500, 60_000})
    void ownStallIsNotBlamedOnABroker(long stallMs) {
        run(5000, 1, 2, 3);
        nowMs += stallMs;
        assertThat(run(1000, 1, 2)).isEmpty();
    }
}
