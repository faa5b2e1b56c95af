package io.braid.broker.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.BitSet;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ViewMarkTest {
    @Test
    void gapsCoverOnlyRangesThatWereAdded() {
        Random random = new Random(1);
        ViewMark mark = new ViewMark(0);
        BitSet empty = new BitSet();
        for (int i = 0; i < 300; i++) {
            int from = random.nextInt(200_000);
            int to = from + random.nextInt(1500);
            mark.addGap(from, to);
            empty.set(from, to);
            for (int probe = 0; probe < 50; probe++) {
                int offset = 1 + random.nextInt(200_000);
                assertThat(mark.gapEnd(offset)).isBetween((long) offset, (long) empty.nextClearBit(offset));
                assertThat(mark.gapStart(offset)).isBetween(empty.previousClearBit(offset - 1) + 1L, (long) offset);
            }
        }
    }

    @Test
    void adjacentGapsAreMerged() {
        ViewMark mark = new ViewMark(0);
        mark.addGap(1000, 2000);
        mark.addGap(3000, 4000);
        mark.addGap(2000, 3000);

        assertThat(mark.gapEnd(1000)).isEqualTo(4000);
        assertThat(mark.gapStart(4000)).isEqualTo(1000);
    }

    @Test
    void endSearchesEachRangeOnceAndNeverDecreases() throws IOException {
        ViewMark.End end = new ViewMark(0).end();

        assertThat(end.advance(100, (from, limit) -> from == -1 ? 40 : 0)).isEqualTo(40);
        assertThat(end.advance(100, (from, limit) -> 99)).isEqualTo(40);
        assertThat(end.advance(200, (from, limit) -> -1)).isEqualTo(40);
        assertThat(end.advance(300, (from, limit) -> from + 1)).isEqualTo(201);
        assertThat(end.advance(150, (from, limit) -> -1)).isEqualTo(150);
    }

    @Test
    void evictedMarkLeavesItsEndAsABound() throws IOException {
        ViewMarks marks = new ViewMarks(10);
        Uuid evicted = new Uuid(1, 0);
        marks.of(evicted).end().advance(100, (from, limit) -> 70);
        for (int i = 0; i < ViewMarks.MAX_VIEWS; i++) {
            marks.of(new Uuid(2, i));
        }

        assertThat(marks.of(evicted).unknownBelow()).isEqualTo(70);
    }
}
