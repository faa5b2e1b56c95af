package io.braid.perf.measure;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** An enum constant that has a name on the command line and in results. */
public interface Named {

    String name();

    /** Returns the name in lower case and with hyphens, such as {@code kill-controller}. */
    default String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the constant with this {@link #text}.
     *
     * @param kind names the constants in the error message
     * @throws IllegalArgumentException for an unknown name
     */
    static <T extends Named> T parse(String kind, String text, T[] constants) {
        List<String> names = Arrays.stream(constants).map(Named::text).toList();
        if (!names.contains(text)) {
            throw new IllegalArgumentException(
                    "unknown " + kind + " '" + text + "'; use one of " + String.join(", ", names));
        }
        return constants[names.indexOf(text)];
    }
}
