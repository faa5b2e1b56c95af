package io.braid.cli.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.page.TopicSum;
import org.junit.jupiter.api.Test;

class TopicsUsageCommandTest {
    private static final TopicSum BEFORE = new TopicSum("a.", 2, 2, 10, 1000, 30);

    @Test
    void bytesWrittenAreExactWithoutDeletions() {
        TopicSum now = new TopicSum("a.", 2, 2, 15, 1700, 35);

        assertThat(TopicsUsageCommand.bytesWritten(BEFORE, now)).isEqualTo(700);
        assertThat(TopicsUsageCommand.isExact(BEFORE, now)).isTrue();
    }

    @Test
    void recordsOfAverageSizeAreAssumedWhenSomeWereDeleted() {
        TopicSum now = new TopicSum("a.", 2, 2, 5, 400, 35);

        assertThat(TopicsUsageCommand.bytesWritten(BEFORE, now)).isEqualTo(5 * 80.0);
        assertThat(TopicsUsageCommand.isExact(BEFORE, now)).isFalse();
    }

    @Test
    void previousAverageSizeIsUsedWhenAllRecordsWereDeleted() {
        TopicSum now = new TopicSum("a.", 2, 2, 0, 0, 40);

        assertThat(TopicsUsageCommand.bytesWritten(BEFORE, now)).isEqualTo(1000);
    }
}
