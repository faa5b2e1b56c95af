package io.braid.protocol.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the clock of shard threads and coordinators while the wall clock is stepped. */
class SteadyClockTest {
    private static final long HOUR_MS = 3_600_000;

    private long wallMs = 1_700_000_000_000L;
    private long monotonicNs = -5_000_000_000L;
    private final SteadyClock clock = new SteadyClock(() -> wallMs, () -> monotonicNs);

    private void pass(long ms) {
        wallMs += ms;
        monotonicNs += ms * 1_000_000;
    }

    @Test
    void itFollowsTheWallClockAndItsForwardSteps() {
        for (int i = 0; i < 10_000; i++) {
            pass(i % 7);
            wallMs += i % 1000 == 0 ? HOUR_MS : 0;
            assertThat(clock.nowMs()).isEqualTo(wallMs);
        }
    }

    @Test
    void itKeepsRunningAfterABackwardStepUntilTheWallClockCatchesUp() {
        long beforeMs = clock.nowMs();

        wallMs -= HOUR_MS;
        assertThat(clock.nowMs()).isEqualTo(beforeMs);
        pass(10_000);
        assertThat(clock.nowMs() - beforeMs).isBetween(8999L, 9001L);
        pass(10 * HOUR_MS);
        assertThat(clock.nowMs()).isEqualTo(wallMs);
    }
}
