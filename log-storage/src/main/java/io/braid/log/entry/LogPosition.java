package io.braid.log.entry;

/**
 * A physical log position packed into a long: the segment ordinal in the high half and the file position in the low
 * half. Packed values compare in log order. Stateless.
 */
public final class LogPosition {
    /** The upper bound of a file position. */
    public static final long MAX_POSITION = 0xffff_ffffL;

    private LogPosition() {}

    public static long of(int segment, long position) {
        return ((long) segment << 32) | position;
    }

    public static int segment(long logPosition) {
        return (int) (logPosition >>> 32);
    }

    public static long position(long logPosition) {
        return logPosition & MAX_POSITION;
    }
}
