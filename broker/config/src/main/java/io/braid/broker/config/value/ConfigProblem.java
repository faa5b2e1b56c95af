package io.braid.broker.config.value;

import java.util.Objects;

/**
 * One problem in a configuration. Immutable.
 *
 * @param key the key as the user wrote it
 * @param value the value as the user wrote it
 * @param reason the violated requirement, such as {@code must be true or false}
 */
public record ConfigProblem(String key, String value, String reason) {

    private static final int SHOWN_VALUE_CHARS = 200;

    public ConfigProblem {
        Objects.requireNonNull(key);
        Objects.requireNonNull(value);
        Objects.requireNonNull(reason);
    }

    /** Formats the key, value and reason on one line. */
    public String message() {
        String shown = value.length() <= SHOWN_VALUE_CHARS ? value : value.substring(0, SHOWN_VALUE_CHARS) + "...";
        return (key + "=" + shown + ": " + reason).replaceAll("\\p{Cntrl}", " ");
    }
}
