package io.braid.chaos.history;

import io.braid.perf.measure.Named;
import java.util.Locale;

/** The outcome of an operation, in Jepsen's terms. */
public enum Outcome implements Named {
    /** The operation took effect. */
    OK,
    /** The operation definitely did not take effect. */
    FAIL,
    /** The operation may have taken effect, or may do so later. */
    INFO;

    /** The inverse of {@link #text}. */
    public static Outcome parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
