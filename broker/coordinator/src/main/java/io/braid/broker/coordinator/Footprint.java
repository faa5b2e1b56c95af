package io.braid.broker.coordinator;

/** Estimates the heap that parts of a coordinator's state use, in bytes, on a JVM with compressed references. Stateless. */
public final class Footprint {
    /** A String and the header of its array. */
    private static final int STRING_BYTES = 40;

    /** The fixed cost of an entry covers names up to this length in its log records. */
    private static final int SHORT_NAMES = 96;

    private Footprint() {}

    /** Returns the size of a string; the empty string is shared. */
    public static long of(String string) {
        if (string.isEmpty()) {
            return 0;
        }
        long bytes = string.length();
        for (int i = 0; i < string.length(); i++) {
            if (string.charAt(i) > 0xFF) {
                bytes *= 2;
                break;
            }
        }
        return STRING_BYTES + ((bytes + 7) & ~7L);
    }

    /**
     * Returns the surcharge for an entry whose log records repeat names of this total length. The state holds a group id once, but
     * deleting the group or rewriting the log creates a record with that id for every entry, all in one step.
     */
    public static long ofRepeatedNames(int length) {
        return Math.max(0, length - SHORT_NAMES);
    }
}
