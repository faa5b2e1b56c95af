package io.braid.chaos.history;

import java.util.Locale;

/** The outcome of an operation, in Jepsen's terms. */
public enum Outcome {
    /** The operation took effect. */
    OK,
    /** The operation definitely did not take effect. */
    FAIL,
    /** The operation may have taken effect, or may do so later. */
    INFO;

    /** The name in a history. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The inverse of {@link #text}. */
    public static Outcome parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
