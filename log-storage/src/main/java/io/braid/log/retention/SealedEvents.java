package io.braid.log.retention;

import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.MergedKeys;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentWalk;
import io.braid.log.index.TimeRange;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * The partitions of a sealed segment with a batch that has expired since the last check. If the segment is unchecked,
 * also those with {@code retention.bytes}. Topics that cannot have such a partition are skipped. Used by one thread at a
 * time; blocks.
 */
final class SealedEvents implements MergedKeys.Source {
    private final SegmentWalk walk;
    private final long sealedMs;
    private final TimeRange ages;
    private final boolean mayBeTimeless;
    private final SettingsLookup settings;
    private final boolean unchecked;
    private final ExpiryWindow window;
    private final LongConsumer onEnd;

    /**
     * Creates a source.
     *
     * @param checkedMs the time of the segment's last check, or {@code Long.MIN_VALUE}
     * @param onEnd receives the time after which the next batch expires
     */
    SealedEvents(
            SegmentIndex index,
            TimeRange times,
            SettingsLookup settings,
            long checkedMs,
            long nowMs,
            LongConsumer onEnd) {
        this.walk = new SegmentWalk(index);
        this.sealedMs = index.info().sealedMs();
        this.ages = ages(times, sealedMs);
        this.mayBeTimeless = times.oldestMs() < 0;
        this.settings = settings;
        this.unchecked = checkedMs == Long.MIN_VALUE;
        this.window = new ExpiryWindow(checkedMs, nowMs);
        this.onEnd = onEnd;
    }

    /** Returns the range of times that determine the age of a segment's batches, including those without timestamps. */
    static TimeRange ages(TimeRange times, long sealedMs) {
        return times.oldestMs() < 0 ? times.with(sealedMs) : times;
    }

    @Override
    public PartitionKey next() throws IOException {
        DirectoryEntry entry = walk.next().orElse(null);
        while (entry != null) {
            Retention retention = settings.of(entry.topicIdMsb(), entry.topicIdLsb());
            boolean bySize = unchecked && retention.endsBySize();
            boolean byTime = window.includes(ages.oldestMs(), ages.newestMs(), retention);
            if ((byTime && hasExpiredBatch(entry, retention)) || bySize) {
                return entry.key();
            }
            entry = (byTime ? walk.next() : walk.nextTopic()).orElse(null);
        }
        onEnd.accept(window.dueMs());
        return null;
    }

    private boolean hasExpiredBatch(DirectoryEntry entry, Retention retention) throws IOException {
        if (entry.batches() == 1 && !mayBeTimeless) {
            return window.includes(entry.maxTimestamp(), entry.maxTimestamp(), retention);
        }
        boolean expired = false;
        for (int i = 0; i < entry.batches(); i++) {
            BatchLocation batch = walk.batch(i);
            long newestMs = ExpiryWindow.newestMs(batch.maxTimestamp(), batch.sizeBytes(), sealedMs);
            expired |= window.includes(newestMs, newestMs, retention);
        }
        return expired;
    }
}
