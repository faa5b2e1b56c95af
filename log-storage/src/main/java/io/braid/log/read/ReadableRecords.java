package io.braid.log.read;

import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Optional;

/** What clients read by offsets, as it was at one moment: a partition ({@link PartitionView}), or something that looks like one. Any thread. */
public interface ReadableRecords {
    /** First offset that may be read. */
    long logStartOffset();

    /** Offset that the next record gets. */
    long nextOffset();

    /** Whether records from an offset on are almost surely in memory, so that reading them does not block. */
    boolean hot(long offset);

    /**
     * Reads whole batches, the first of which contains {@code offset} or is the first after it. May block.
     *
     * @param maxBytes bytes wanted at most
     * @param atLeastOneBatch returns the first batch even when it is larger than {@code maxBytes}
     * @param endOffset exclusive: no batch that reaches beyond is returned
     * @return owned by the caller; {@link FetchedRecords#EMPTY} when there is nothing
     */
    FetchedRecords read(long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException;

    /** Whether what lies between the offsets has more than so many bytes. May block. */
    boolean hasMoreThan(long sizeBytes, long offset, long endOffset) throws IOException;

    /** Where so many bytes of whole batches end that begin with the one at {@code offset}. May block. */
    long endOffsetOf(long sizeBytes, long offset) throws IOException;

    /** First record with a timestamp of at least {@code timestampMs}, below {@code endOffset}. May block. */
    Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException;

    /** A record with the largest timestamp, below {@code endOffset}. May block. */
    Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException;

    /** Where a leader epoch ends. May block. */
    EpochEnd endOfEpoch(int leaderEpoch) throws IOException;

    /**
     * Where readers of committed transactions have to stop. May block.
     *
     * @param known what the shard knows of it
     */
    default long stableOffset(long known) throws IOException {
        return known;
    }

    /** Leader epoch of the batch that contains {@code offset}, or of the last one before it; -1 when there is none. May block. */
    int leaderEpochAt(long offset) throws IOException;
}
