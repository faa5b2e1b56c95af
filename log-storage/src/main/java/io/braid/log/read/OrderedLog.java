package io.braid.log.read;

import io.braid.log.disk.SegmentDeletedException;
import java.io.IOException;
import java.util.Optional;

/** A snapshot of a log that can be read in append order. {@link EntryView} reads files; the simulation reads memory. Immutable. */
public interface OrderedLog {
    LogOffsets offsets();

    /** Returns the lowest LSN that may still be stored. */
    long firstLsn();

    /** Returns the lowest LSN from which no entry is missing. */
    long startLsn();

    /** Returns the span that contains an offset, the first span for a lower offset, or empty at the log's end. */
    Optional<SegmentSpan> spanFrom(long offset);

    /** Returns the span that contains the offset before this one; empty at the start of the log. */
    Optional<SegmentSpan> spanBefore(long offset);

    /** Throws if compaction has changed the log since this snapshot was taken. */
    void checkNotCompacted() throws SegmentDeletedException;

    /** Returns the exclusive end of the snapshot. */
    long nextLsn();

    /** See {@link LogOrderReader#read}. The reader keeps its position between calls. */
    long read(
            LogOrderReader reader,
            long fromOffset,
            long endOffset,
            int maxBytes,
            LogOrderReader.Topics topics,
            LogOrderReader.Sink sink)
            throws IOException;

    /** See {@link LogOrderReader#find}. */
    Optional<OffsetAndTimestamp> find(
            LogOrderReader reader, long timestampMs, long endOffset, LogOrderReader.Topics topics) throws IOException;

    /** Like {@link #read}, but never blocks. Returns -1, and offers no batch, unless {@link RecentBatches} has the range. */
    default long readRecent(
            long fromOffset, long endOffset, int maxBytes, LogOrderReader.Topics topics, LogOrderReader.Sink sink)
            throws IOException {
        return -1;
    }

    /** Returns whether partitions may have batches in the older format of {@link LogOffsets}, which a read can miss. May block. */
    default boolean mayHoldUncounted(LogOrderReader.Topics selected) throws IOException {
        return offsets().countedFrom() != 0 && nextLsn() > 0;
    }
}
