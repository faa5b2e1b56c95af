package io.braid.broker.http.api;

import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The parameters behind a URL's question mark. Immutable. */
public final class Query {
    private final Map<String, String> values;

    private Query(Map<String, String> values) {
        this.values = values;
    }

    /** @param known names; any other is refused, since it would have no effect */
    static Query parse(String text, Set<String> known) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String pair : text.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = Escapes.undo(equals < 0 ? pair : pair.substring(0, equals), true);
            if (!known.contains(name)) {
                throw Refusal.invalid("there is no parameter " + name + " here"
                        + (known.isEmpty() ? "" : ", but " + String.join(", ", new TreeSet<>(known))));
            }
            if (values.put(name, equals < 0 ? "" : Escapes.undo(pair.substring(equals + 1), true)) != null) {
                throw Refusal.invalid(name + " is given twice");
            }
        }
        return new Query(values);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public String text(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    /** A whole number within limits, which are included. */
    public int number(String name, int otherwise, int min, int max) {
        String text = values.get(name);
        if (text == null) {
            return otherwise;
        }
        try {
            int value = Integer.parseInt(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw Refusal.invalid(name + "=" + text + " is not a whole number from " + min + " to " + max);
    }

    /** Given without a value it is true. */
    public boolean flag(String name) {
        String text = values.getOrDefault(name, "false");
        return switch (text) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw Refusal.invalid(name + "=" + text + " is neither true nor false");
        };
    }

    /** One of some words, which are the names of an enum's values in lower case. */
    public <E extends Enum<E>> E word(String name, E otherwise) {
        String text = values.get(name);
        if (text == null) {
            return otherwise;
        }
        Set<String> words = new TreeSet<>();
        for (E value : otherwise.getDeclaringClass().getEnumConstants()) {
            String word = value.name().toLowerCase(Locale.ROOT);
            if (word.equals(text)) {
                return value;
            }
            words.add(word);
        }
        throw Refusal.invalid(name + "=" + text + " is none of " + String.join(", ", words));
    }

    /** Parses a time to search for. A time before 1970 becomes 0, because ListOffsets gives negative timestamps other meanings. */
    public static long searchTime(String text) {
        return Math.max(0, time(text));
    }

    /** Milliseconds since 1970 of a number, or of a time as ISO 8601 has it. */
    public static long time(String text) {
        if (text.matches("[0-9]{1,18}")) {
            return Long.parseLong(text);
        }
        try {
            return OffsetDateTime.parse(text.replace(' ', '+')).toInstant().toEpochMilli(); // a + that was not escaped
        } catch (DateTimeException | ArithmeticException e) {
            throw Refusal.invalid(
                    "\"" + text + "\" is neither milliseconds since 1970 nor a time such as 2026-12-31T23:59:59Z");
        }
    }
}
