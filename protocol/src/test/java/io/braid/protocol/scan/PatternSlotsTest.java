package io.braid.protocol.scan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PatternSlotsTest {
    @Test
    void slotsAndIdsNeverChange() {
        assertThat(PatternSlots.slotOf("device-1", 0) + " " + PatternSlots.slotOf("device-1", 7) + " "
                        + PatternSlots.id("device-.*"))
                .isEqualTo("9280 14619 YnJhaWQqAACl2-mOgbKTrA");
    }

    @Test
    void consecutiveNamesAndPartitionsSpreadOverMembers() {
        int[] topics = new int[8];
        int[] partitions = new int[8];
        IntStream.range(0, 8_000)
                .forEach(i -> topics[PatternSlots.slotOf("device-" + i, 0) * 8 / PatternSlots.COUNT]++);
        IntStream.range(0, 24).forEach(i -> partitions[PatternSlots.slotOf("orders", i) * 8 / PatternSlots.COUNT]++);
        assertThat(IntStream.of(topics)).allMatch(count -> count > 900 && count < 1_100);
        assertThat(IntStream.of(partitions)).allMatch(count -> count >= 2 && count <= 4);
    }
}
