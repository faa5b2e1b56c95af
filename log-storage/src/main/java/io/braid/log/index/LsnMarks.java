package io.braid.log.index;

import java.util.Arrays;

/**
 * A sparse index of a segment. Each <em>mark</em> maps an LSN to a file position, and marks are about
 * {@link #SPACING_BYTES} apart, so a short scan from the nearest mark finds any LSN. Immutable and thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LsnMarks(long[] lsns, long[] positions, int size) {
    /** The minimum distance between two marks. */
    public static final int SPACING_BYTES = 16 << 10;

    /** The empty index: scans start at the beginning of the segment. */
    public static final LsnMarks NONE = new LsnMarks(new long[0], new long[0], 0);

    /** Returns the LSN of the first entry in the document at mark {@code i}. */
    public long lsn(int i) {
        return lsns[i];
    }

    /** Returns the file position of the frame of the document at mark {@code i}. */
    public long position(int i) {
        return positions[i];
    }

    /** Returns the last mark at or before an LSN, or -1. */
    public int floorLsn(long lsn) {
        return floor(lsns, lsn);
    }

    /** Returns the last mark at or before a position, or -1. */
    public int floorPosition(long position) {
        return floor(positions, position);
    }

    private int floor(long[] ascending, long wanted) {
        int found = Arrays.binarySearch(ascending, 0, size, wanted);
        return found >= 0 ? found : -found - 2;
    }
}
