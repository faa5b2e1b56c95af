package io.braid.simulation;

import java.util.Map;
import java.util.TreeMap;

/** Counts notable events, to show whether the seeds reach the cases that they should test. */
public final class Tally {
    private final Map<String, Long> counts = new TreeMap<>();

    public void count(String description) {
        counts.merge(description, 1L, Long::sum);
    }

    public Map<String, Long> counts() {
        return counts;
    }
}
