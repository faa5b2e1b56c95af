package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ProducerIdsAllocated;
import io.braid.image.config.Configs;
import io.braid.quorum.message.RecordBatch;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetadataFeedTest {
    private static final int ALL = 1 << 20;

    private final MetadataFeed feed = new MetadataFeed();

    /** Adds a change with the given number of records, advancing the version by two. */
    private void change(int records) {
        ClusterImage before = feed.image();
        List<MetadataRecord> added =
                Collections.nCopies(records, new ProducerIdsAllocated((1L << 40) + before.version()));
        feed.add(before, before.apply(before.version() + 2, added), added);
    }

    private Optional<List<Long>> versionsAfter(long version, int maxBytes) {
        return feed.after(version, maxBytes)
                .map(batches -> batches.stream()
                        .map(batch -> RecordBatch.decode(batch).version())
                        .toList());
    }

    @Test
    void returnsFollowingBatchesInOrder() {
        for (int i = 0; i < 4; i++) {
            change(1);
        }

        assertThat(versionsAfter(0, ALL)).contains(List.of(2L, 4L, 6L, 8L));
        assertThat(versionsAfter(4, ALL)).contains(List.of(6L, 8L));
        assertThat(versionsAfter(4, 1)).as("at least one batch").contains(List.of(6L));
        assertThat(versionsAfter(8, ALL)).as("nothing newer").isEmpty();
        assertThat(versionsAfter(3, ALL)).as("a version that never existed").isEmpty();
    }

    @Test
    void responseSizeIsBoundedRegardlessOfRequest() {
        for (int i = 0; i < 10; i++) {
            change(5_000);
        }

        long bytes = feed.after(0, Integer.MAX_VALUE).orElseThrow().stream()
                .mapToLong(batch -> batch.length)
                .sum();
        assertThat(bytes).isBetween(MetadataFeed.MAX_RESPONSE_BYTES / 2L, (long) MetadataFeed.MAX_RESPONSE_BYTES);
    }

    @Test
    void evictsOldestButNeverNewest() {
        change(10);
        change(49_990);
        assertThat(versionsAfter(0, ALL)).contains(List.of(2L));

        change(1);
        assertThat(versionsAfter(0, ALL)).isEmpty();
        assertThat(versionsAfter(2, ALL)).contains(List.of(4L));

        change(60_000);
        assertThat(versionsAfter(4, ALL)).isEmpty();
        assertThat(versionsAfter(6, ALL)).as("the last batch exceeds the limit").contains(List.of(8L));
    }

    @Test
    void largeRecordsAreEvictedBySizeBeforeCount() {
        Configs large = Configs.of(Map.of("key", "x".repeat(30_000)));
        for (int i = 0; i < 1_000; i++) {
            ClusterImage before = feed.image();
            List<MetadataRecord> added = List.of(new MetadataRecord.ConfigsChanged((byte) 32, "group", large));
            feed.add(before, before.apply(before.version() + 1, added), added);
        }

        assertThat(versionsAfter(400, ALL)).isEmpty();
        assertThat(versionsAfter(500, ALL)).isPresent();
    }

    @Test
    void replacingImageDiscardsRecords() {
        change(1);
        feed.replace(feed.image().apply(20, List.of()));

        assertThat(versionsAfter(0, ALL)).isEmpty();
        assertThat(versionsAfter(2, ALL)).isEmpty();
    }
}
