package io.braid.broker.coordinator;

/** Estimates the heap usage of coordinator state, in bytes, on a JVM with compressed references. Stateless. */
public final class CoordinatorFootprint {
    /** The size of a String object plus the header of its array. */
    private static final int STRING_BYTES = 40;

    /** The total name length that the fixed size estimate of an entry already includes. */
    private static final int SHORT_NAMES = 96;

    private CoordinatorFootprint() {}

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
     * Returns the extra heap bytes to reserve for an entry with long names. The state stores a group id only once, but
     * deleting the group or rewriting the log creates a record for every entry, all in one step, and each record
     * contains the id.
     *
     * @param length the total length of the names in the entry's record
     */
    public static long ofRepeatedNames(int length) {
        return Math.max(0, length - SHORT_NAMES);
    }
}
