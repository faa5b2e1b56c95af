package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMark;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.read.ExpectedBatches;
import io.braid.log.read.LogOrderReader;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Finds the offset after a view's last record in a shard.
 *
 * <p>A client may read until it reaches an end offset that it was given, so that offset must not decrease when the last
 * record is deleted. Within a leader epoch the {@link ViewMark} ensures this. A new leader has only the log, so it
 * overestimates: it includes older batches of deleted topics, whose names it cannot know. If the view has no record
 * left, it returns the start of its epoch. No lower offset is safe, because each replica removes deleted batches at its
 * own pace, and an earlier leader may have reported any offset up to that one.
 *
 * <p>Used by one thread for one request; blocks.
 */
record ViewEnds(SharedLogSnapshot sharedLog, ViewMark mark, Supplier<ViewTopics> topics, long budgetBytes) {
    private static final long NONE = -1;

    /** Returns the view's high watermark, given the shard's. */
    long highWatermark(long committedOffset) throws IOException {
        return advance(mark.end(), committedOffset);
    }

    /** Returns the view's last stable offset, given the offset of its first record in an open transaction. */
    long stableBefore(long firstHeld) throws IOException {
        return advance(mark.stableEnd(), firstHeld);
    }

    /** Returns the view's last stable offset when no open transaction holds back a record below its high watermark. */
    long stableUpTo(long highWatermark) throws IOException {
        return mark.stableEnd().advance(highWatermark, (from, limit) -> limit);
    }

    private long advance(ViewMark.End end, long limit) throws IOException {
        long found = Math.max(end.advance(limit, this::search), Math.min(limit, sharedLog.startOffset()));
        mark.addGap(found, limit);
        return found;
    }

    private long search(long from, long limit) throws IOException {
        ViewTopics shown = topics.get();
        long known = Math.min(limit, Math.max(from, mark.unknownBelow()));
        try {
            long end = lastEnd(shown, LogStarts.ZERO, known, limit);
            if (end == NONE) {
                end = lastEnd(withDeleted(shown), LogStarts.ZERO, Math.max(0, from), known);
            }
            boolean mayBeTooLow = from < 0 && end < known && lastEnd(shown, sharedLog.starts(), 0, end) == NONE;
            return mayBeTooLow ? known : end;
        } catch (CorruptBatchException e) {
            return limit; // a fetch that reaches the corrupt batch reports it
        }
    }

    /**
     * Returns the end of the last batch in a range, an upper bound for it if the budget runs out, or {@link #NONE}.
     * Ignores the batches below the given log start offsets.
     */
    private long lastEnd(LogOrderReader.Topics wanted, LogStarts starts, long from, long limit) throws IOException {
        ViewScan scan = new ViewScan(sharedLog, mark, wanted, budgetBytes);
        long[] end = {NONE};
        try (LogStarts.Reader reader = starts.reader()) {
            long reached = scan.backwards(limit, from, (low, high) -> {
                end[0] = scan.lastEnd(low, high, reader);
                return end[0] == NONE;
            });
            return end[0] == NONE && reached > from ? reached : end[0];
        }
    }

    private static LogOrderReader.Topics withDeleted(ViewTopics shown) {
        return new LogOrderReader.Topics() {
            @Override
            public boolean contains(long idMsb, long idLsb) {
                return shown.contains(idMsb, idLsb) || shown.isDeleted();
            }

            @Override
            public long firstOffset(long idMsb, long idLsb, int partition) {
                return shown.firstOffset(idMsb, idLsb, partition);
            }

            @Override
            public void expect(ExpectedBatches next) {
                shown.expect(next);
            }
        };
    }
}
