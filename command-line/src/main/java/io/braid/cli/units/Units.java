package io.braid.cli.units;

import io.braid.broker.config.value.Quantities;
import io.braid.cli.console.CliException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Applies {@link Quantities} to options and configs. Stateless. */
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
                plain.put(key, Quantities.setting(key, value));
            } catch (IllegalArgumentException e) {
                throw CliException.usage(key + "=" + value + ": " + e.getMessage());
            }
        });
        return plain;
    }

    /** Converts a number of seconds, or a duration with a unit. Every option of the type {@link Duration} uses it. */
    public static final class Seconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            long seconds = text.matches("[-+]?\\d{1,18}")
                    ? Long.parseLong(text)
                    : Units.convert(text, duration -> Quantities.duration(duration, TimeUnit.SECONDS));
            if (seconds != (int) seconds) {
                throw new TypeConversionException("must be smaller");
            }
            return Duration.ofSeconds(seconds);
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
