package io.braid.broker.erase;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasureScheduleTest {
    private static final long MINUTE_MS = 60_000;

    @ParameterizedTest
    @CsvSource({"100, 0, 0, 50", "100, 20, 0, 40", "100, 0, 15, 24", "1, 0, 0, 0", "100, 200, 0, -101"})
    void needsTheFullRateFromHalfwayUnlessTheWorkTakesLonger(long deadline, long kept, long rewrite, long from) {
        assertThat(new ErasureSchedule(kept * MINUTE_MS).fullRateMs(0, deadline * MINUTE_MS, rewrite * MINUTE_MS))
                .isEqualTo(from * MINUTE_MS);
    }

    @ParameterizedTest
    @CsvSource({"1000, 0, 500", "1000, 1, 480", "1000, 50, 250", "20, 1, 0", "100, 30, -61"})
    void startsEarlierToRunSlowlyButKeepsHalfOfALongWait(long deadline, long rewrite, long start) {
        assertThat(new ErasureSchedule(0).startMs(0, deadline * MINUTE_MS, rewrite * MINUTE_MS))
                .isEqualTo(start * MINUTE_MS);
    }
}
