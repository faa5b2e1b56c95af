package io.braid.broker.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Detects the first denial of each kind in an interval and counts the repeats. Kinds beyond {@link #MAX_KINDS} share
 * one counter. Thread-safe.
 */
final class DenialCounter {
    static final int MAX_KINDS = 1_000;
    /** The counter shared by all kinds beyond the limit. */
    static final String OTHERS = "others";

    private Map<String, Integer> counts = new HashMap<>();

    /** Counts a denial and returns whether it is the first of its kind in this interval. */
    synchronized boolean isFirst(String kind) {
        String counted = counts.size() < MAX_KINDS || counts.containsKey(kind) ? kind : OTHERS;
        return counts.merge(counted, 1, Integer::sum) == 1 && !counted.equals(OTHERS);
    }

    /** Ends the interval and reports how often each kind was repeated. */
    void end(BiConsumer<String, Integer> again) {
        Map<String, Integer> ended;
        synchronized (this) {
            ended = counts;
            counts = new HashMap<>();
        }
        ended.forEach((kind, count) -> {
            int more = kind.equals(OTHERS) ? count : count - 1;
            if (more > 0) {
                again.accept(kind, more);
            }
        });
    }
}
