package io.braid.log.read;

import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.Ordinals;
import io.braid.log.index.PartitionIndex;
import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.ObjectReader;
import io.braid.log.remote.Urgency;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import java.io.IOException;
import java.util.List;

/**
 * Plans the downloads for one read of a partition. A reader that starts somewhere causes few requests. A reader that
 * continues gets parallel read-ahead along the partition, across objects. Blocks on index files.
 */
record ArchivedPartition(SegmentList segments, PartitionIndex index) {
    /** The maximum number of objects and of bytes that a reader's first read downloads from. */
    private static final int FIRST_OBJECTS = 3;

    private static final int FIRST_BYTES = 1 << 20;

    /** The read-ahead, as a multiple of the size of the read. */
    private static final int AHEAD_READS = 64;

    private static final int AHEAD_BYTES = 64 << 20;
    private static final int AHEAD_OBJECTS = 64;

    /** Read-ahead advances in steps of this size, so that its requests are large. */
    private static final int STEP_BYTES = 2 << 20;

    /** Returns the reader of an archived segment, or null for any other. */
    static ObjectReader reader(Segment segment) throws IOException {
        return segment != null && segment.isArchived() && segment.file().reader() instanceof ObjectReader reader
                ? reader
                : null;
    }

    private ObjectReader reader(int ordinal) throws IOException {
        return Ordinals.isArchived(ordinal) ? reader(segments.get(ordinal)) : null;
    }

    /**
     * Starts the downloads for a read, and returns the leading batches that need none.
     *
     * @throws NotCachedException if the first batch needs one
     */
    List<BatchRun> available(List<BatchRun> runs, long logStartOffset) throws IOException {
        if (isLocal(runs)) {
            return runs;
        }
        BatchRun first = runs.get(0);
        ObjectReader reader = reader(first.segment());
        boolean continues = first.baseOffset() > logStartOffset && wasRead(first.baseOffset() - 1);
        try {
            if (reader != null) {
                reader.require(
                        first.position(),
                        first.firstEnd(),
                        Math.max(first.firstEnd(), Math.min(first.end(), first.position() + FIRST_BYTES)));
            }
        } catch (NotCachedException e) {
            if (!reader.isAbsent(first.position(), first.firstEnd())) {
                prefetch(runs, continues);
            }
            throw e;
        }
        prefetch(runs, continues);
        return availablePrefix(runs);
    }

    private boolean isLocal(List<BatchRun> runs) throws IOException {
        for (BatchRun run : runs) {
            if (!isKept(run.segment(), run.position(), run.end())) {
                return false;
            }
        }
        return true;
    }

    private boolean isKept(int ordinal, long position, long end) throws IOException {
        ObjectReader reader = reader(ordinal);
        return reader == null || reader.isKept(position, end);
    }

    /** Returns whether a batch is local or was read recently. */
    private boolean wasRead(long offset) throws IOException {
        BatchLocation batch = index.floor(offset).orElse(null);
        if (batch == null) {
            return false;
        }
        ObjectReader reader = reader(batch.segment());
        long end = batch.position() + batch.sizeBytes();
        return reader == null || reader.wasRead(end);
    }

    private List<BatchRun> availablePrefix(List<BatchRun> runs) throws IOException {
        for (int i = 0; i < runs.size(); i++) {
            BatchRun run = runs.get(i);
            ObjectReader reader = reader(run.segment());
            long end = reader == null ? run.end() : reader.availableEnd(run.position(), run.end());
            if (end < run.end()) {
                run.truncate(end);
                return runs.subList(0, i == 0 || run.end() <= end ? i + 1 : i);
            }
        }
        return runs;
    }

    private void prefetch(List<BatchRun> runs, boolean continues) throws IOException {
        long limit = continues ? AHEAD_BYTES : FIRST_BYTES;
        long bytes = 0;
        for (int i = 0; i < runs.size() && bytes < limit && (continues || i < FIRST_OBJECTS); i++) {
            BatchRun run = runs.get(i);
            ObjectReader reader = reader(run.segment());
            long end = Math.min(run.end(), run.position() + limit - bytes);
            if (reader != null && !reader.prefetch(run.position(), end, Urgency.SOON)) {
                return;
            }
            bytes += end - run.position();
        }
        if (continues) {
            try {
                readAhead(runs.get(runs.size() - 1).baseOffset(), Math.min(AHEAD_BYTES, AHEAD_READS * bytes));
            } catch (IOException e) {
                // The read that reaches this index reports the failure.
            }
        }
    }

    private void readAhead(long offset, long bytes) throws IOException {
        BatchCursor cursor = index.from(offset);
        long left = bytes;
        for (int i = 0; i < AHEAD_OBJECTS && left > 0 && cursor.next(); i++) {
            ObjectReader reader = reader(cursor.segment());
            if (reader == null) {
                return;
            }
            long position = cursor.position();
            cursor.skipToLastInSegment();
            long end =
                    Math.min(cursor.position() + cursor.sizeBytes(), ((position + left) / STEP_BYTES + 1) * STEP_BYTES);
            if (!reader.prefetch(position, end, Urgency.LATER)) {
                return;
            }
            left -= end - position;
        }
    }

    /** Returns the offset after the last batch that only the object store has, or the log start offset. */
    long localStartOffset(long logStartOffset) throws IOException {
        long start = logStartOffset;
        long end = logStartOffset;
        BatchCursor cursor = index.from(logStartOffset);
        while (cursor.next() && (Ordinals.isArchived(cursor.segment()) || cursor.baseOffset() < index.compactedEnd())) {
            BatchLocation first = cursor.batch();
            cursor.skipToLastInSegment();
            if (!isKept(first.segment(), first.position(), cursor.position() + cursor.sizeBytes())) {
                start = first.baseOffset();
                end = cursor.lastOffset() + 1;
            }
        }
        cursor = index.from(start);
        while (cursor.next() && cursor.baseOffset() < end) {
            if (!isKept(cursor.segment(), cursor.position(), cursor.position() + cursor.sizeBytes())) {
                start = cursor.lastOffset() + 1;
            }
        }
        return Math.max(start, logStartOffset);
    }
}
