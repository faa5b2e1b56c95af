package io.braid.cli.units;

import io.braid.broker.config.Quantities;
import io.braid.cli.console.CliException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations and sizes with units. Stateless. */
public final class Units {

    private Units() {}

    /**
     * Parses a duration such as {@code 7d}, {@code 1.5h} or {@code 1h30m}.
     *
     * @throws TypeConversionException with a message that starts with "must be"
     */
    public static long milliseconds(String text) {
        return convert(text, Quantities::milliseconds);
    }

    /**
     * Parses a size or a rate; see {@link Quantities#bytes}.
     *
     * @throws TypeConversionException with a message that starts with "must be"
     */
    public static long bytes(String text) {
        return convert(text, Quantities::bytes);
    }

    private static long convert(String text, ToLongFunction<String> parser) {
        try {
            return parser.applyAsLong(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static long durationIn(String text, long unitMs, String unit) {
        long ms = milliseconds(text);
        if (ms % unitMs != 0) {
            throw new TypeConversionException("must be a whole number of " + unit);
        }
        return ms / unitMs;
    }

    private static boolean hasUnit(String text) {
        return text.matches("\\d.*[A-Za-z]");
    }

    /**
     * Converts config values with units to the plain numbers that brokers require. A key's name determines its unit.
     * Other values remain unchanged.
     *
     * @throws CliException if a unit does not suit its key
     */
    public static Map<String, String> plain(Map<String, String> configs) {
        Map<String, String> plain = new LinkedHashMap<>();
        configs.forEach((key, value) -> {
            try {
                plain.put(key, hasUnit(value) ? plain(key, value) : value);
            } catch (TypeConversionException e) {
                throw CliException.usage(key + "=" + value + ": " + e.getMessage());
            }
        });
        return plain;
    }

    private static String plain(String key, String value) {
        List<String> words = List.of(key.split("\\.", -1));
        if (words.contains("bytes") || key.matches(".*\\.(throttled\\.rate|buffer\\.size|receive\\.size)")) {
            return Long.toString(bytes(value));
        }
        if (words.contains("ms") || key.endsWith(".time.before.relogin")) {
            return Long.toString(milliseconds(value));
        }
        for (TimeUnit unit : List.of(TimeUnit.SECONDS, TimeUnit.MINUTES, TimeUnit.HOURS)) {
            String name = unit.name().toLowerCase(Locale.ROOT);
            if (words.contains(name)) {
                return Long.toString(durationIn(value, unit.toMillis(1), name));
            }
        }
        return value;
    }

    /** Converts a number of seconds, or a duration with a unit. */
    public static final class Seconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            long seconds = text.matches("[-+]?\\d{1,18}") ? Long.parseLong(text) : durationIn(text, 1000, "seconds");
            if (seconds != (int) seconds) {
                throw new TypeConversionException("must be smaller");
            }
            return (int) seconds;
        }
    }

    /** Converts a number of bytes, or a size with a unit. */
    public static final class Bytes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.parseLong(text);
            } catch (NumberFormatException e) {
                return bytes(text);
            }
        }
    }

    /** Like {@link Bytes}, but also accepts fractions and exponents, as quotas do. */
    public static final class QuotaBytes implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return new BigDecimal(text).doubleValue();
            } catch (NumberFormatException e) {
                return (double) bytes(text);
            }
        }
    }
}
