package io.braid.broker.http.api;

import io.braid.broker.config.value.Times;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** The query parameters of a URL. Immutable. */
public final class Query {
    private static final Query EMPTY = new Query(Map.of());

    private final Map<String, String> values;

    private Query(Map<String, String> values) {
        this.values = values;
    }

    /** Parses a query string. Rejects parameters that are not in {@code known} instead of ignoring them. */
    static Query parse(String text, Set<String> known) {
        return parse(text, known, Set.of());
    }

    /** Like the other overload, but keeps the {@link #bytes} of the parameters in {@code binary}. */
    static Query parse(String text, Set<String> known, Set<String> binary) {
        if (text.isEmpty()) {
            return EMPTY;
        }
        Map<String, String> values = new LinkedHashMap<>();
        UrlDecoding.query(text, binary, (name, given) -> {
            if (!known.contains(name)) {
                throw HttpError.invalid("unknown parameter " + name
                        + (known.isEmpty() ? "" : "; valid parameters: " + String.join(", ", new TreeSet<>(known))));
            }
            if (values.put(name, given) != null) {
                throw HttpError.invalid("parameter " + name + " is specified more than once");
            }
        });
        return new Query(values);
    }

    /** Accepts any parameters, and joins repeated ones with commas. */
    static Query parseLeniently(String text) {
        Map<String, String> values = new LinkedHashMap<>();
        UrlDecoding.query(
                text, Set.of(), (name, given) -> values.merge(name, given, (first, next) -> first + "," + next));
        return new Query(values);
    }

    Query withFlag(String name) {
        Map<String, String> all = new LinkedHashMap<>(values);
        all.put(name, "true");
        return new Query(all);
    }

    Set<String> names() {
        return values.keySet();
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public String text(String name, String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    /** Returns one of the route's {@linkplain Route#binaryParameters binary parameters}, which is empty by default. */
    public byte[] bytes(String name) {
        return text(name, "").getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns an integer parameter between inclusive bounds. */
    public int number(String name, int defaultValue, int min, int max) {
        String text = values.get(name);
        if (text == null) {
            return defaultValue;
        }
        try {
            int value = Integer.parseInt(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw HttpError.invalid(name + "=" + text + " is not an integer from " + min + " to " + max);
    }

    /** Returns a boolean parameter. A parameter without a value is true. Python clients capitalize the value. */
    public boolean flag(String name) {
        String text = values.getOrDefault(name, "false");
        return switch (text) {
            case "", "true", "True" -> true;
            case "false", "False" -> false;
            default -> throw HttpError.invalid(name + "=" + text + " is neither true nor false");
        };
    }

    /** Returns an enum parameter, whose value is the name of a constant in lower case. */
    public <E extends Enum<E>> E enumValue(String name, E defaultValue) {
        String text = values.get(name);
        if (text == null) {
            return defaultValue;
        }
        Set<String> words = new TreeSet<>();
        for (E value : defaultValue.getDeclaringClass().getEnumConstants()) {
            String word = value.name().toLowerCase(Locale.ROOT);
            if (word.equals(text)) {
                return value;
            }
            words.add(word);
        }
        throw HttpError.invalid(name + "=" + text + " is not one of " + String.join(", ", words));
    }

    /** Parses the time of a read, an offset reset or a deletion. */
    public static long searchTime(String text, long nowMs) {
        return parseTime(text, time -> Times.position(time, nowMs, Optional.empty()));
    }

    /** Parses the timestamp of a new record. */
    public static long time(String text) {
        return parseTime(text, Times::timestamp);
    }

    private static long parseTime(String text, ToLongFunction<String> parser) {
        try {
            // An unescaped + before the zone offset was decoded as a space.
            return parser.applyAsLong(text.replaceFirst("(:[\\d.]{2,12}) (?=\\d)", "$1+"));
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid("\"" + text + "\" " + e.getMessage());
        }
    }
}
