package io.braid.broker.erase;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasureScheduleTest {
    private static final long MINUTE_MS = 60_000;

    @ParameterizedTest
    @CsvSource({"100, 0, 0, 50", "100, 20, 0, 40", "100, 0, 15, 24", "1, 0, 0, 0", "100, 200, 0, -101"})
    void startsHalfwayUnlessTheWorkNeedsLonger(long deadline, long kept, long rewrite, long start) {
        assertThat(new ErasureSchedule(kept * MINUTE_MS).startMs(0, deadline * MINUTE_MS, rewrite * MINUTE_MS))
                .isEqualTo(start * MINUTE_MS);
    }
}
