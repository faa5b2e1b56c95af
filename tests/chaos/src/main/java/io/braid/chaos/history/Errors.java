package io.braid.chaos.history;

import java.util.Locale;

/** Normalizes errors for counting: the class name and the message without its variable parts. */
public final class Errors {
    private static final int LONGEST = 160;

    private Errors() {}

    public static String text(Throwable error) {
        String message = error.getMessage() == null ? "" : error.getMessage();
        String text = error.getClass().getSimpleName() + ": "
                + message.replaceAll("[0-9]+", "N").replaceAll("\\s+", " ");
        return String.format(Locale.ROOT, "%." + LONGEST + "s", text);
    }
}
