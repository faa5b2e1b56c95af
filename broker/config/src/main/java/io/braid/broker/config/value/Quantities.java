package io.braid.broker.config.value;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the durations and sizes that users write. An invalid one throws an {@link IllegalArgumentException} whose message starts with "must be". Stateless. */
public final class Quantities {
    /** A month has 30 days and a year 365. Queues reread delay headers, so a new unit needs a new {@code DelaySyntax}. */
    private static final Map<String, Long> MILLISECONDS = byName(Map.of(
            "ms msec millis millisecond milliseconds",
            1L,
            "s sec secs second seconds",
            1000L,
            "m min mins minute minutes",
            60_000L,
            "h hr hrs hour hours",
            3_600_000L,
            "d day days",
            86_400_000L,
            "w week weeks",
            604_800_000L,
            "mo month months",
            30 * 86_400_000L,
            "y year years",
            365 * 86_400_000L));

    private static final Map<String, Long> BYTES = byName(Map.of(
            "b byte bytes",
            1L,
            "kb",
            1000L,
            "mb",
            1_000_000L,
            "gb",
            1_000_000_000L,
            "tb",
            1_000_000_000_000L,
            "kib",
            1L << 10,
            "mib",
            1L << 20,
            "gib",
            1L << 30,
            "tib",
            1L << 40));
    private static final Pattern AMOUNT = Pattern.compile("(\\d+(?:\\.\\d+)?) ?([A-Za-z]+)(?:,? (?=\\d))?");

    /** Hours, minutes and seconds, as at the end of Python's {@code str(timedelta)}. */
    private static final Pattern CLOCK = Pattern.compile("(?<!\\S)(\\d+):([0-5]\\d):([0-5]\\d(?:\\.\\d+)?)$");

    private static final String DURATION = "must be a duration such as 500ms, 30s, 15m, 12h, 7d or 2w";
    private static final String TOO_LARGE = "must be smaller";

    private static final Pattern MINUTES_OR_MONTHS = Pattern.compile("\\d ?M(?![A-Za-z])");
    private static final Pattern SIZE_KEY =
            Pattern.compile("(^|[._])bytes(\\.|$)|(byte_rate|throttled\\.rate|(buffer|receive)\\.size)$");

    /** Bounds the time for parsing a client's input. */
    static final int MAX_CHARS = 100;

    private Quantities() {}

    /** Converts a value with a unit to the plain number that a configuration or quota key requires. Returns other values unchanged. */
    public static String setting(String key, String value) {
        String text = value.strip();
        if (!text.matches("(\\d|PT?\\d).*[A-Za-z]|\\d+:\\d\\d:\\d\\d")) {
            return value;
        }
        if (SIZE_KEY.matcher(key).find()) {
            return Long.toString(bytes(text));
        }
        List<String> words = List.of(key.split("\\.", -1));
        if (words.contains("ms") || key.endsWith(".time.before.relogin")) {
            return Long.toString(milliseconds(text));
        }
        for (TimeUnit unit : List.of(TimeUnit.SECONDS, TimeUnit.MINUTES, TimeUnit.HOURS)) {
            if (words.contains(unit.name().toLowerCase(Locale.ROOT))) {
                return Long.toString(duration(text, unit));
            }
        }
        return value;
    }

    /** Parses a duration that must be a multiple of a unit, and returns it in that unit. */
    public static long duration(String text, TimeUnit unit) {
        long ms = milliseconds(text);
        if (ms % unit.toMillis(1) != 0) {
            throw new IllegalArgumentException(
                    "must be a whole number of " + unit.name().toLowerCase(Locale.ROOT));
        }
        return ms / unit.toMillis(1);
    }

    /** Parses a duration such as {@code 1.5h}, {@code 1h30m}, {@code 90 minutes}, {@code 1:30:00} or {@code PT90M}, and rounds it up. A number needs a unit. */
    public static long milliseconds(String text) {
        if (text.regionMatches(true, 0, "P", 0, 1)) {
            return iso8601(text);
        }
        if (MINUTES_OR_MONTHS.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "must be a duration with an unambiguous unit: instead of M, write minutes or months");
        }
        return sum(CLOCK.matcher(text.toLowerCase(Locale.ROOT)).replaceFirst("$1h$2m$3s"), MILLISECONDS, DURATION);
    }

    /**
     * Parses a size such as {@code 5MB} (powers of 1,000) or {@code 1GiB} (powers of 1,024), or a rate such as
     * {@code 5MB/s}. Rejects {@code 5M}, because other tools disagree on its meaning.
     */
    public static long bytes(String text) {
        return sum(
                text.toLowerCase(Locale.ROOT).replaceFirst("/s$", ""),
                BYTES,
                "must be a size such as 512KiB, 5MB or 1GiB");
    }

    private static long iso8601(String text) {
        try {
            Duration duration = Duration.parse(text);
            if (duration.isNegative()) {
                throw new IllegalArgumentException(DURATION);
            }
            return duration.plusMillis(1).minusNanos(1).toMillis();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(DURATION, e);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(TOO_LARGE, e);
        }
    }

    private static long sum(String text, Map<String, Long> units, String expected) {
        Matcher amount = AMOUNT.matcher(text);
        BigDecimal sum = BigDecimal.ZERO;
        int at = 0;
        do {
            if (text.length() > MAX_CHARS
                    || !amount.region(at, text.length()).lookingAt()
                    || !units.containsKey(amount.group(2))) {
                throw new IllegalArgumentException(expected);
            }
            sum = sum.add(new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(units.get(amount.group(2)))));
            at = amount.end();
        } while (at < text.length());
        try {
            return sum.setScale(0, RoundingMode.CEILING).longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(TOO_LARGE, e);
        }
    }

    private static Map<String, Long> byName(Map<String, Long> bySynonyms) {
        Map<String, Long> units = new HashMap<>();
        bySynonyms.forEach((names, factor) -> List.of(names.split(" ", -1)).forEach(name -> units.put(name, factor)));
        return Map.copyOf(units);
    }
}
