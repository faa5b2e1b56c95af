package io.braid.broker.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The effect of a change on records.
 *
 * @param records the approximate number of records that it deletes, replays or skips
 * @param destructive whether a user should confirm it
 * @param text continues "This ...", as in "deletes about 500 records now"
 */
public record Estimate(long records, boolean destructive, String text) {
    public static final Estimate NONE = new Estimate(0, false, "deletes no records");

    public static Estimate ofDeletion(long records) {
        return records == 0 ? NONE : new Estimate(records, true, "deletes " + about(records) + " now");
    }

    public static Estimate ofReset(long replayed, long skipped) {
        List<String> effects = new ArrayList<>();
        if (replayed > 0) {
            effects.add("replays " + about(replayed));
        }
        if (skipped > 0) {
            effects.add("skips " + about(skipped));
        }
        return new Estimate(
                replayed + skipped,
                !effects.isEmpty(),
                effects.isEmpty() ? "replays and skips no records" : String.join(" and ", effects));
    }

    /** Adds a reason why the number may be wrong, which always requires confirmation. */
    public Estimate withCaveat(String caveat) {
        return new Estimate(records, true, text + " (" + caveat + ")");
    }

    static String about(long records) {
        return String.format(Locale.ROOT, "about %,d %s", records, records == 1 ? "record" : "records");
    }
}
