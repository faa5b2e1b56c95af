package io.braid.log.erase;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.SegmentReaders;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/** Searches sealed segments for erased data, including their dead batches. Used by one thread; blocks. */
final class SegmentSearch implements AutoCloseable {
    /** The charge for reading one entry of a directory. */
    private static final int ENTRY_BYTES = 32;

    private static final int SCAN_BYTES = 128 << 10;
    private static final String CORRUPT = "it has corrupt entries; replace this replica";

    /** Decides whether a partition belongs to an erased topic. */
    interface Topics {
        boolean isErased(PartitionKey partition) throws IOException;
    }

    private final CompactionView view;
    private final SegmentReaders readers;
    private final Topics topics;
    private final BatchEraser eraser;
    private final CompactionBudget budget;

    // The results for the current segment.
    private boolean found;
    private IOException unreadable;

    SegmentSearch(CompactionView view, Topics topics, ErasedRecords records, CompactionBudget budget) {
        this.view = view;
        this.readers = new SegmentReaders(view.segments(), view.logTag());
        this.topics = topics;
        this.eraser = new BatchEraser(records);
        this.budget = budget;
    }

    /**
     * Returns whether a rewrite would remove erased data. Visits the entire directory, but reads batches only until then.
     *
     * @throws IOException if nothing was found, but part of the segment is unreadable
     */
    boolean holdsErased(Segment segment) throws IOException {
        if (segment.file().isMissing()) {
            return false;
        }
        found = hasUnindexedBatches(segment);
        unreadable = view.segments().hasLost(segment.ordinal()) ? new IOException(CORRUPT) : null;
        segment.index().forEach(entry -> {
            budget.spend(ENTRY_BYTES);
            found |= topics.isErased(entry.key());
            Uuid topicId = entry.key().topicId();
            long endOffset = found ? 0 : eraser.erased().endOffset(topicId, entry.partition());
            if (entry.firstOffset() < endOffset) {
                search(new SegmentSlice(segment, entry, 0), topicId, endOffset);
            }
            return true;
        });
        readers.releaseFiles();
        if (!found && unreadable != null) {
            throw unreadable;
        }
        return found;
    }

    /** Returns whether the segment has batches of topics that were deleted before it was sealed. */
    private boolean hasUnindexedBatches(Segment segment) throws IOException {
        OptionalLong omitted = segment.index().omittedBytes();
        if (omitted.isPresent() || segment.isCompacted()) {
            return omitted.orElse(0) > 0;
        }
        segment.retainFile();
        try {
            EntryScanner scanner = new EntryScanner(segment.file().reader(), view.logTag(), 0, SCAN_BYTES);
            scanner.skipRecords();
            long batches = 0;
            while (scanner.endPosition() < segment.endPosition()) {
                if (scanner.next(EntryScanner.ANY_LSN) != EntryScanner.Step.ENTRY) {
                    segment.file().suspect();
                    throw new IOException(CORRUPT);
                }
                budget.spend(scanner.endPosition() - scanner.entryPosition());
                batches += EntryHeader.isBatch(scanner.buffer(), scanner.header()) ? 1 : 0;
            }
            return batches > segment.index().batches();
        } finally {
            segment.file().release();
        }
    }

    private void search(SegmentSlice slice, Uuid topicId, long endOffset) throws IOException {
        readers.forEachBatch(slice, (row, at) -> {
            if (!found && at.baseOffset() < endOffset) {
                budget.spend(at.sizeBytes());
                ByteBuffer batch = readers.read(slice.segment(), at);
                try {
                    found = eraser.erase(topicId, slice.entry().partition(), batch)
                            .isPresent();
                } catch (IOException e) {
                    unreadable = new IOException(
                            "the batch at offset " + at.baseOffset() + " of topic id "
                                    + topicId + " is unreadable: "
                                    + e.getMessage(),
                            e);
                }
            }
        });
    }

    @Override
    public void close() {
        readers.close();
    }
}
