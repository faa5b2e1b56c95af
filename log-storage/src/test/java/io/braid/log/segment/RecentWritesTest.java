package io.braid.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentWritesTest {
    private final RecentWrites recent = new RecentWrites();

    @Test
    void nothingIsRecentBeforeTheFirstWrite() {
        assertThat(recent.covers(0, 0)).isFalse();
        assertThat(recent.covers(Long.MAX_VALUE, 0)).isFalse();
    }

    @Test
    void onlyReadsOfRecentWritesCountAsReaders() {
        long nowNs = Long.MAX_VALUE; // the clock wraps around
        recent.onWrite(10, nowNs);
        assertThat(recent.covers(9, nowNs)).isFalse();
        assertThat(recent.hasReaders(nowNs)).isFalse();

        assertThat(recent.covers(10, nowNs)).isTrue();
        assertThat(recent.hasReaders(nowNs + RecentWrites.READ_PAUSE_NS - 1)).isTrue();
        assertThat(recent.hasReaders(nowNs + RecentWrites.READ_PAUSE_NS)).isFalse();

        assertThat(recent.covers(10, nowNs + RecentWrites.OLD_NS)).isFalse();
        assertThat(recent.hasReaders(nowNs + RecentWrites.OLD_NS)).isFalse();
    }

    @Test
    void distinguishesRecentFromOldWritesAtAnyWriteRate() {
        Random random = new Random(1);
        List<Long> writtenNs = new ArrayList<>(); // by position
        long nowNs = Long.MAX_VALUE - 100 * RecentWrites.OLD_NS; // the clock wraps around
        for (int step = 0; step < 2_000; step++) {
            nowNs += random.nextLong(random.nextInt(10) == 0 ? 2 * RecentWrites.OLD_NS : RecentWrites.SPAN_NS / 2);
            if (random.nextBoolean()) {
                recent.onWrite(writtenNs.size(), nowNs);
                writtenNs.add(nowNs);
            }
            for (int position = Math.max(0, writtenNs.size() - 30); position < writtenNs.size(); position++) {
                long ageNs = nowNs - writtenNs.get(position);
                if (ageNs < RecentWrites.SPAN_NS || ageNs >= RecentWrites.OLD_NS) {
                    assertThat(recent.covers(position, nowNs)).isEqualTo(ageNs < RecentWrites.SPAN_NS);
                }
            }
        }
    }
}
