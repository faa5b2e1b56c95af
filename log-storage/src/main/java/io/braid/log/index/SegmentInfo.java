package io.braid.log.index;

/**
 * The segment metadata stored in an index file.
 *
 * @param firstSegment the first ordinal; a rewritten segment covers several
 * @param lastSegment the last ordinal, inclusive
 * @param firstLsn the LSN of the first entry
 * @param endLsn the exclusive end LSN
 * @param endPosition the end of the last entry in the segment file
 * @param sealedMs the wall-clock time of sealing; a merged segment uses that of its newest input
 * @param rewrite the number of the sorted segment, or 0 if the segment has not been rewritten
 */
public record SegmentInfo(
        int firstSegment, int lastSegment, long firstLsn, long endLsn, long endPosition, long sealedMs, int rewrite) {
    /** Describes a segment that has not been rewritten. */
    public SegmentInfo(int firstSegment, int lastSegment, long firstLsn, long endLsn, long endPosition, long sealedMs) {
        this(firstSegment, lastSegment, firstLsn, endLsn, endPosition, sealedMs, 0);
    }

    /** Returns a copy with a different end position. */
    public SegmentInfo endingAt(long position) {
        return new SegmentInfo(firstSegment, lastSegment, firstLsn, endLsn, position, sealedMs, rewrite);
    }
}
