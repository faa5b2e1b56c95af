package io.braid.broker.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Tells the first refusal of a kind from the others, which it counts until the next round. There are so many kinds in a round at most;
 * what is beyond them counts as one. Thread-safe.
 */
final class Refusals {
    static final int MAX_KINDS = 1_000;
    /** Stands for all kinds that found no room. */
    static final String OTHERS = "others";

    private Map<String, Integer> counts = new HashMap<>();

    /** Counts a refusal; whether it is the first of its kind in this round. */
    synchronized boolean isFirst(String kind) {
        String counted = counts.size() < MAX_KINDS || counts.containsKey(kind) ? kind : OTHERS;
        return counts.merge(counted, 1, Integer::sum) == 1 && !counted.equals(OTHERS);
    }

    /** Ends the round: tells how often each kind came again after the first time. */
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
