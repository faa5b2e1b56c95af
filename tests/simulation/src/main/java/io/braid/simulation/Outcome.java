package io.braid.simulation;

import java.io.Serializable;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param violation the violated invariant, or null if all held
 * @param steps the total number of events
 * @param fingerprint a hash that is equal only for identical runs
 * @param replay the command that repeats the run
 * @param tally counts of notable events
 * @param actions the faults and operator changes that ran, by number
 */
public record Outcome(
        long seed,
        Violation violation,
        long steps,
        long simulatedMs,
        long fingerprint,
        String replay,
        Map<String, Long> tally,
        Map<Integer, String> actions)
        implements Serializable {
    /** Returns the sum of the counts whose descriptions have a prefix. */
    public long total(String prefix) {
        return tally.entrySet().stream()
                .filter(count -> count.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns a one-line summary. For a violation, adds the replay command. */
    public String describe() {
        String run = String.format(
                Locale.ROOT,
                "%d events, %.1f s simulated, fingerprint %016x",
                steps,
                simulatedMs / 1000.0,
                fingerprint);
        return violation == null
                ? "seed " + seed + ": all invariants held; " + run
                : "seed " + seed + ": " + violation.getMessage() + "\n  " + run + "\n  replay: " + replay;
    }
}
