package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentBatchesTest {
    private static final LogOrderReader.Topics ALL = (msb, lsb) -> true;

    private record Found(long offset, int partition, int contents) {}

    @TempDir
    Path temp;

    @Test
    void cachedReadsEqualFileReadsAcrossRollsAndTruncations() throws IOException {
        Random random = new Random(1);
        List<Long> starts = new ArrayList<>();
        int hits = 0;
        try (LogFixture fixture = new LogFixture(temp, LogFixture.SMALL)) {
            fixture.countRecords();
            fixture.log.onCommitted(0);
            for (int step = 0; step < 1000; step++) {
                if (step % 150 == 149) {
                    fixture.log.truncateTo(starts.remove(starts.size() - 1), 0);
                }
                starts.add(fixture.log.nextLsn());
                fixture.append(
                        random.nextInt(5),
                        0,
                        1 + random.nextInt(4),
                        random.nextInt(100) == 0 ? 20_000 : 1 + random.nextInt(600));
                EntryView view = fixture.log.entries();
                long from = starts.get(Math.max(0, starts.size() - 1 - random.nextInt(20))) + random.nextInt(2);
                long end = view.nextLsn();
                List<Found> expected = new ArrayList<>();
                new LogOrderReader().read(view, from, end, Integer.MAX_VALUE, ALL, into(expected));

                hits += view.readRecent(from, end, 1, ALL, batch -> true) >= 0 ? 1 : 0;
                List<Found> found = new ArrayList<>();
                LogOrderReader reader = new LogOrderReader();
                for (long at = from; at < end; ) {
                    at = view.read(reader, at, end, 1 + random.nextInt(20_000), ALL, into(found));
                }

                assertThat(found).as("step %d", step).isEqualTo(expected);
            }
        }
        assertThat(hits).as("reads from the cache").isGreaterThan(500);
    }

    private static LogOrderReader.Sink into(List<Found> found) {
        return batch -> found.add(
                new Found(batch.offset(), batch.partition(), batch.records().hashCode()));
    }
}
