package io.braid.broker.config.value;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The syntax and valid range of a configuration value. Immutable.
 *
 * @param <T> the type of the parsed value
 * @param allowed the phrase that completes the sentence "must be ..."
 * @param unit the unit of a numeric value, such as {@code ms} or {@code bytes}; empty if there is none
 */
public record ConfigType<T>(Wire wire, String allowed, String unit, Parser<T> parser) {

    /** The type as DescribeConfigs names it (KIP-569). */
    public enum Wire {
        /** The type of a key that this node does not know. */
        UNKNOWN(0),
        BOOLEAN(1),
        STRING(2),
        INT(3),
        SHORT(4),
        LONG(5),
        DOUBLE(6),
        LIST(7),
        /** A string that is never displayed. */
        PASSWORD(9);

        private final byte id;

        Wire(int id) {
            this.id = (byte) id;
        }

        public byte id() {
            return id;
        }
    }

    /** Parses a configuration value. */
    @FunctionalInterface
    public interface Parser<T> {
        /**
         * Parses a value.
         *
         * @param text the trimmed value, never null
         * @throws IllegalArgumentException if the value is invalid; the user sees the message only for an
         *     {@link InvalidValueException}
         */
        T parse(String text);
    }

    /** Creates a custom type. {@code allowed} completes the sentence "must be ...". */
    public static <T> ConfigType<T> of(Wire wire, String allowed, Parser<T> parser) {
        return new ConfigType<>(wire, allowed, "", parser);
    }

    /** Returns this type with a unit. */
    public ConfigType<T> in(String otherUnit) {
        return new ConfigType<>(wire, allowed, otherUnit, parser);
    }

    /** Returns a parser that also rejects the values that fail a condition. */
    public static <T> Parser<T> checked(Parser<T> parser, Predicate<T> valid) {
        return text -> {
            T value = parser.parse(text);
            require(valid.test(value));
            return value;
        };
    }

    /** Returns a parser of the strings that meet a condition. */
    public static Parser<String> checked(Predicate<String> valid) {
        return checked(text -> text, valid);
    }

    /** An integer from {@code min} to {@code max}, inclusive. */
    public static ConfigType<Integer> integer(int min, int max) {
        return of(Wire.INT, range(min, max), checked(Integer::parseInt, value -> value >= min && value <= max));
    }

    /** A 64-bit integer from {@code min} to {@code max}, inclusive. */
    public static ConfigType<Long> longInteger(long min, long max) {
        return of(Wire.LONG, range(min, max), checked(Long::parseLong, value -> value >= min && value <= max));
    }

    /** Any integer. Values below {@code least} are raised. */
    public static ConfigType<Integer> atLeast(int least) {
        return of(
                Wire.INT,
                "an integer (raised to at least " + least + ")",
                text -> Math.max(least, Integer.parseInt(text)));
    }

    /** An integer of at least {@code min}. Values above {@code most} are capped. */
    public static ConfigType<Integer> atMost(int most, int min) {
        return of(
                Wire.INT,
                capped(most, min),
                text -> Math.min(integer(min, Integer.MAX_VALUE).parse(text), most));
    }

    /** A 64-bit integer of at least {@code min}. Values above {@code most} are capped. */
    public static ConfigType<Long> atMost(long most, long min) {
        return of(
                Wire.LONG,
                capped(most, min),
                text -> Math.min(longInteger(min, Long.MAX_VALUE).parse(text), most));
    }

    /** A number from {@code min} to {@code max}, inclusive. */
    public static ConfigType<Double> decimal(double min, double max) {
        return of(Wire.DOUBLE, "a number from " + plain(min) + " to " + plain(max), text -> {
            require(text.chars().allMatch(c -> "0123456789+-.eE".indexOf(c) >= 0)); // Rejects NaN, 1f and 0x1p3.
            double value = Double.parseDouble(text);
            require(value >= min && value <= max);
            return value;
        });
    }

    /** Either {@code true} or {@code false}, ignoring case. */
    public static ConfigType<Boolean> bool() {
        return of(Wire.BOOLEAN, "true or false", text -> {
            String lower = text.toLowerCase(Locale.ROOT);
            require(lower.equals("true") || lower.equals("false"));
            return lower.equals("true");
        });
    }

    public static ConfigType<String> text() {
        return of(Wire.STRING, "a string", text -> text);
    }

    /** A string that meets a condition. {@code allowed} completes the sentence "must be ...". */
    public static ConfigType<String> text(String allowed, Predicate<String> valid) {
        return of(Wire.STRING, allowed, checked(valid));
    }

    /** A string that may be empty. {@code allowed} completes the sentence "must be ...". */
    public static <T> ConfigType<Optional<T>> optional(String allowed, Parser<T> parser) {
        return of(Wire.STRING, allowed, text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.parse(text)));
    }

    /** Any string, which is never displayed. */
    public static ConfigType<String> secret() {
        return of(Wire.PASSWORD, "a string", text -> text);
    }

    /** One of the given words. */
    public static ConfigType<String> oneOf(String... words) {
        List<String> list = List.of(words);
        return of(Wire.STRING, "one of " + String.join(", ", list), checked(list::contains));
    }

    /** One of an enum's constants, written in lower case. */
    public static <E extends Enum<E>> ConfigType<E> oneOf(Class<E> constants) {
        List<String> names = Arrays.stream(constants.getEnumConstants())
                .map(c -> c.name().toLowerCase(Locale.ROOT))
                .toList();
        return of(Wire.STRING, "one of " + String.join(", ", names), text -> {
            require(names.contains(text));
            return Enum.valueOf(constants, text.toUpperCase(Locale.ROOT));
        });
    }

    /** A comma-separated list of distinct values. {@code allowed} completes the sentence "must be ...". */
    public static <T> ConfigType<List<T>> listOf(String allowed, boolean mayBeEmpty, Parser<T> element) {
        return of(Wire.LIST, allowed, text -> {
            List<T> values = split(text).map(element::parse).toList();
            require(mayBeEmpty || !values.isEmpty());
            require(values.size() == values.stream().distinct().count());
            return values;
        });
    }

    /** A comma-separated list that may be empty. Duplicates are removed. */
    public static <T> ConfigType<List<T>> setOf(String allowed, Parser<T> element) {
        return setOf(allowed, element, Integer.MAX_VALUE);
    }

    /** Like the other overload, with a limit on the number of distinct values. */
    public static <T> ConfigType<List<T>> setOf(String allowed, Parser<T> element, int maxValues) {
        return of(Wire.LIST, allowed, text -> {
            List<T> values = split(text).map(element::parse).distinct().toList();
            require(values.size() <= maxValues);
            return values;
        });
    }

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if the value is invalid; report {@link #allowed()} to the user
     */
    public T parse(String text) {
        return parser.parse(text.trim());
    }

    /**
     * Normalizes a value: {@code 070 } becomes {@code 70}, and {@code TRUE} becomes {@code true}. An invalid or empty
     * value is not normalized.
     */
    public String normalize(String text) {
        if (text.isBlank()) {
            return text.trim();
        }
        try {
            T value = parse(text);
            return switch (wire) {
                case BOOLEAN, INT, SHORT, LONG, DOUBLE -> String.valueOf(value);
                case LIST -> split(text).distinct().collect(Collectors.joining(","));
                case STRING, UNKNOWN, PASSWORD -> text.trim();
            };
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    /** Splits a comma-separated list, trims the elements and drops empty ones. */
    public static Stream<String> split(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::trim).filter(s -> !s.isEmpty());
    }

    /** Rejects the value being parsed unless {@code ok} is true. */
    public static void require(boolean ok) {
        if (!ok) {
            throw new IllegalArgumentException("invalid value");
        }
    }

    private static String range(long min, long max) {
        if (max == Long.MAX_VALUE) {
            return min == Long.MIN_VALUE ? "an integer" : "an integer of at least " + min;
        }
        return "an integer from " + min + " to " + max;
    }

    private static String capped(long most, long min) {
        return range(min, Long.MAX_VALUE) + " (capped at " + most + ")";
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
