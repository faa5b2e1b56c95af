package io.braid.log.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlushScheduleTest {
    @Test
    void aShardIsFlushedWithinTheIntervalAndThenOncePerInterval() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            int shard = random.nextInt(Integer.MAX_VALUE);
            long sinceMs = random.nextLong() >> 20;
            long intervalMs = 10L + random.nextInt(i % 2 == 0 ? 10 : 3_600_000);

            long dueMs = FlushSchedule.nextMs(shard, sinceMs, intervalMs);

            assertThat(dueMs - sinceMs).isBetween(1L, intervalMs);
            assertThat(FlushSchedule.nextMs(shard, dueMs, intervalMs)).isEqualTo(dueMs + intervalMs);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16, 60, 500})
    void shardsThatStartTogetherAreFlushedApart(int shards) {
        long[] dueMs = IntStream.range(65_536, 65_536 + shards)
                .mapToLong(shard -> FlushSchedule.nextMs(shard, 1_700_000_000_000L, 5_000))
                .sorted()
                .toArray();

        for (int i = 1; i < shards; i++) {
            assertThat(dueMs[i] - dueMs[i - 1]).isGreaterThanOrEqualTo(5_000 / shards / 3);
        }
    }
}
