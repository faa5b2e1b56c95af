package io.braid.log.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpiryHistoryTest {
    private final long[] stored = new long[2 * ExpiryHistory.MAX_MARKS];

    @Test
    void rowsKeepTheirFormat() throws IOException {
        expire(50);
        expire(100);
        expire(60);
        expire(20);
        expire(70);
        assertThat(stored).startsWith(100, 0, 70, 103, 20, 102, 0);
    }

    @Test
    void stampGrowsExactlyForOvertakenReaders() throws IOException {
        Random random = new Random(1);
        for (int time = 1; time < 500; time++) {
            int position = time + random.nextInt(800);
            long seen = stampFrom(position);
            boolean overtaken = false;
            for (int i = 0; i < 3; i++) {
                int end = time + 100 * random.nextInt(ExpiryHistory.MAX_MARKS);
                expire(end);
                overtaken |= end > position;
            }
            assertThat(stampFrom(position) > Math.max(position, seen)).isEqualTo(overtaken);
        }
    }

    @Test
    void expiryBelowAllMarksIsNotMissed() throws IOException {
        for (int end = 100; end > 0; end--) {
            long seen = stampFrom(end - 1);
            expire(end);
            assertThat(stampFrom(end - 1)).isGreaterThan(seen);
        }
        assertThat(stampFrom(99)).isEqualTo(100);
        assertThat(stampFrom(100)).isZero();
    }

    private long stampFrom(long offset) throws IOException {
        return ExpiryHistory.stampFrom(row -> stored[row], offset);
    }

    private void expire(long endOffset) throws IOException {
        ExpiryHistory history = new ExpiryHistory(row -> stored[row]);
        history.add(endOffset);
        List<LogStartAdvance> advances = new ArrayList<>();
        history.addTo(advances, 7);
        for (LogStartAdvance advance : advances) {
            int row = (int) advance.topicIdLsb();
            assertThat(advance.newLogStart()).isGreaterThanOrEqualTo(stored[row]);
            stored[row] = advance.newLogStart();
        }
    }
}
