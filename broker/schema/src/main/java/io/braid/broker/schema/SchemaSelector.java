package io.braid.broker.schema;

import java.util.Optional;

/**
 * A user's choice of the schema that encodes keys or values.
 *
 * @param id a schema id, or 0 to select a version
 * @param subject empty for the topic's subject
 * @param version a version number, or -1 for the latest
 */
public record SchemaSelector(int id, Optional<String> subject, int version) {
    private static final String NUMBER = "[1-9][0-9]{0,9}";

    public static SchemaSelector ofId(int id) {
        return new SchemaSelector(id, Optional.empty(), -1);
    }

    /**
     * Parses a choice, and returns empty for {@code none}.
     *
     * @throws IllegalArgumentException with a message that continues the option's name
     */
    public static Optional<SchemaSelector> parse(String text) {
        if (text.equals("none")) {
            return Optional.empty();
        }
        int colon = text.lastIndexOf(':');
        Optional<String> subject = colon > 0 ? Optional.of(text.substring(0, colon)) : Optional.empty();
        String last = colon > 0 ? text.substring(colon + 1) : text;
        if (last.equals("latest")) {
            return Optional.of(new SchemaSelector(0, subject, -1));
        }
        if (!last.matches(NUMBER) || Long.parseLong(last) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "must be latest, SUBJECT:latest, SUBJECT:VERSION, a schema id or none, not " + text);
        }
        int number = Integer.parseInt(last);
        return Optional.of(subject.isEmpty() ? ofId(number) : new SchemaSelector(0, subject, number));
    }
}
