package io.braid.log.index;

import java.io.IOException;
import java.util.Optional;

/** A partition's batches in one segment, with links to its earlier segments. Used by one thread. */
interface SegmentPart {
    /** Returns the segment's first ordinal. */
    int segment();

    long firstOffset();

    /** Returns the last offset, inclusive. */
    long lastOffset();

    int lastLeaderEpoch();

    long bytes();

    /** Returns the partition's highest timestamp in this segment. */
    long maxTimestamp();

    /** Returns the wall-clock time at which the segment was sealed, or {@code Long.MAX_VALUE} if it is unsealed. */
    long sealedMs();

    /** Returns the partition's previous segment, or empty if there is none or it was deleted. */
    Optional<SegmentPart> previous() throws IOException;

    /** Returns the target of the jump link, or empty if there is no shortcut. */
    Optional<SegmentPart> jump() throws IOException;

    Optional<BatchLocation> floor(long offset) throws IOException;

    /** Returns the oldest batch with a higher epoch. */
    Optional<BatchLocation> firstAfterEpoch(int leaderEpoch) throws IOException;

    /** Returns the oldest batch at or after {@code fromOffset} with a timestamp of at least {@code timestamp}. */
    Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset) throws IOException;

    /**
     * Returns the oldest batch with the highest timestamp among the batches at or after {@code fromOffset} that start
     * before {@code endOffset}.
     */
    Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) throws IOException;

    /** Returns the batches in order, starting with the one that contains {@code offset} or the first after it. */
    BatchRun from(long offset) throws IOException;

    /** Iterates over the batches of one part in order. */
    interface BatchRun {
        /** Loads the next batch into the cursor. Returns false at the end. */
        boolean next(BatchCursor into) throws IOException;

        /** Makes the last batch the next one, if the part supports that. */
        default void skipToLast() {}
    }
}
