package io.braid.log.inspect;

import java.nio.file.Path;

/**
 * A segment file.
 *
 * @param run the run of a compacted segment, otherwise 0
 */
record SegmentPath(Path path, String state, int ordinal, int run, long firstLsn) {
    static final String COMPACTED = "compacted";
    static final String REWRITTEN = "rewritten";
    static final String SEALED = "sealed";
    static final String UNSEALED = "unsealed";

    boolean is(String one) {
        return state.equals(one);
    }

    /** Returns whether the segment is sorted by partition. */
    boolean isSorted() {
        return is(REWRITTEN) || is(COMPACTED);
    }
}
