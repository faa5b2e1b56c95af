package io.braid.log.index;

/**
 * The ranges of segment ordinals. A replica numbers its own segments, and the archive numbers the segments that all
 * replicas share. In log order, archived segments precede a replica's own.
 */
public final class Ordinals {
    /** The bit that marks the ordinal of an archived segment, compacted or not. */
    public static final int ARCHIVED = 1 << 29;

    private Ordinals() {}

    public static boolean isArchived(int ordinal) {
        return ordinal > 0 && (ordinal & ARCHIVED) != 0;
    }

    /** Returns whether the first of two segments in a partition's chain is the older one. */
    public static boolean precedes(int one, int other) {
        return isArchived(one) == isArchived(other) ? one < other : isArchived(one);
    }
}
