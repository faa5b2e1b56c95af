package io.braid.simulation;

import java.util.Map;
import java.util.TreeMap;

/** Counts notable events, to show whether the seeds reach the cases that they should test. */
public final class Tally {
    /** The prefix of the faults that struck. */
    public static final String FAULTS = "faults: ";

    /** The stored records that every reader had to receive. */
    public static final String CHECKED = "records checked";

    /** The prefix of the stored records that a reader was allowed to miss. */
    public static final String EXCUSED = "records excused: ";

    private final Map<String, Long> counts = new TreeMap<>();

    public void count(String description) {
        counts.merge(description, 1L, Long::sum);
    }

    public Map<String, Long> counts() {
        return counts;
    }
}
