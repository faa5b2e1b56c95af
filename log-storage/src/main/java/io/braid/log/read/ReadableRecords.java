package io.braid.log.read;

import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Optional;

/**
 * A snapshot of records that clients read by offset: a partition ({@link PartitionView}) or something that behaves like
 * one. Thread-safe.
 */
public interface ReadableRecords {
    /** Returns the first readable offset. */
    long logStartOffset();

    /** Returns the offset that the next record will get. */
    long nextOffset();

    /** Returns whether the records from an offset on are almost certainly in memory, so reads do not block. */
    boolean hot(long offset);

    /**
     * Reads complete batches, starting with the one that contains {@code offset} or the first after it. May block.
     *
     * @param maxBytes the size limit
     * @param atLeastOneBatch whether to return the first batch even if it exceeds {@code maxBytes}
     * @param endOffset the exclusive limit; no batch that extends beyond it is returned
     * @return records owned by the caller, or {@link FetchedRecords#EMPTY}
     */
    FetchedRecords read(long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException;

    /** Returns whether the batches between the offsets exceed {@code sizeBytes}. May block. */
    boolean hasMoreThan(long sizeBytes, long offset, long endOffset) throws IOException;

    /**
     * Returns the end offset of the first {@code sizeBytes} of complete batches, starting with the batch at
     * {@code offset}. May block.
     */
    long endOffsetOf(long sizeBytes, long offset) throws IOException;

    /** Returns the first record below {@code endOffset} with a timestamp of at least {@code timestampMs}. May block. */
    Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException;

    /** Returns a record below {@code endOffset} with the highest timestamp. May block. */
    Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException;

    /** Returns the end of a leader epoch. May block. */
    EpochEnd endOfEpoch(int leaderEpoch) throws IOException;

    /**
     * Returns the last stable offset. May block.
     *
     * @param known the last stable offset according to the shard
     */
    default long stableOffset(long known) throws IOException {
        return known;
    }

    /**
     * Returns the leader epoch of the batch that contains {@code offset} or of the last batch before it, or -1 if there
     * is none. May block.
     */
    int leaderEpochAt(long offset) throws IOException;

    /** Returns the last offset that an operator has given up, or -1 if there is none from the log start offset on. */
    default long lastGivenUp() {
        return -1;
    }
}
