package io.braid.broker.config.value;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the points in time that users write. An invalid or ambiguous one throws an {@link IllegalArgumentException} whose message starts with "must". Stateless. */
public final class Times {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}(\\.\\d{1,20})?([eE]\\+?\\d{1,2})?");

    /** A zone name after an offset, as Java and Go print it, adds no information. */
    private static final Pattern DATE_TIME = Pattern.compile(
            "(?<date>\\d{4}-\\d\\d-\\d\\d)(?:[T ](?<time>[\\d:.,]+)"
                    + "(?: ?(?:(?<utc>Z|UTC|GMT)|(?<offset>[+-][\\d:]+)(?: [A-Z]{3,5})?)(?:\\[[\\w/+:-]+])?)?)?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern TIME_OF_DAY =
            Pattern.compile("(?i)(?:(?<day>today|yesterday) +)?(?<time>\\d\\d?:[\\d:.]+)");
    private static final Pattern AGE = Pattern.compile("(?i)-?(?<age>[\\dP][\\w. ,]*?[a-z])(?: ago)?");

    /** A date, or a date and time, without separators, as from {@code date +%Y%m%d%H%M}. */
    private static final Pattern COMPACT_DATE =
            Pattern.compile("20\\d\\d(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])([0-2]\\d([0-5]\\d){0,2})?");

    private static final String EXPECTED =
            "must be a time such as 2030-01-31T08:00:00Z, or epoch seconds or milliseconds";

    private Times() {}

    /**
     * Parses a time at which to search a log. Besides the forms of {@link #epochMs}, accepts {@code now}, an age such as {@code 15m} or
     * {@code 2 hours ago}, and a time of day such as {@code yesterday 14:05}. Times before 1970 become 0, because negative ones are special in ListOffsets.
     */
    public static long position(String input, long nowMs, Optional<ZoneId> localZone) {
        String text = input.strip();
        if (text.length() > Quantities.MAX_CHARS) {
            throw new IllegalArgumentException(EXPECTED);
        }
        if (text.equalsIgnoreCase("now")) {
            return nowMs;
        }
        Matcher age = AGE.matcher(text);
        if (age.matches()) {
            return Math.max(0, nowMs - Quantities.milliseconds(age.group("age")));
        }
        Matcher timeOfDay = TIME_OF_DAY.matcher(text);
        if (timeOfDay.matches()) {
            return ofTimeOfDay(timeOfDay, nowMs, required(localZone));
        }
        // Unlike due times, records can date from before 2001.
        boolean early = text.matches("\\d{1,9}|\\d{11,12}");
        long ms = early ? Long.parseLong(text) : epochMs(text, localZone);
        if ((early || ms > nowMs) && COMPACT_DATE.matcher(text).matches()) {
            throw new IllegalArgumentException("must have separators, as in 2030-01-31T08:00:00Z");
        }
        return Math.max(0, ms);
    }

    /** Parses the timestamp of a new record. An integer is in milliseconds, unless it has the 10 digits of epoch seconds. */
    public static long timestamp(String text) {
        if (text.matches("\\d{1,18}")) {
            return Long.parseLong(text) * (text.length() == 10 ? 1000 : 1);
        }
        try {
            return instant(text, Optional.empty()).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(EXPECTED, e);
        }
    }

    /** Returns the most recent occurrence, unless the input names the day. */
    private static long ofTimeOfDay(Matcher parts, long nowMs, ZoneId zone) {
        LocalDate today = LocalDate.ofInstant(Instant.ofEpochMilli(nowMs), zone);
        String time = " " + parts.group("time");
        String day = parts.group("day");
        long todayMs = epochMs(today + time, Optional.of(zone));
        boolean yesterday = day == null ? todayMs > nowMs : day.equalsIgnoreCase("yesterday");
        return yesterday ? epochMs(today.minusDays(1) + time, Optional.of(zone)) : todayMs;
    }

    /**
     * Returns epoch milliseconds, rounded up. Accepts ISO 8601 and its common variants, RFC 1123, and epoch seconds, milliseconds, microseconds or nanoseconds.
     *
     * @param localZone the zone of a date or time without an offset; empty if the user's zone is unknown, which rejects such input
     */
    public static long epochMs(String text, Optional<ZoneId> localZone) {
        if (NUMBER.matcher(text).matches()) {
            return ofNumber(new BigDecimal(text));
        }
        try {
            return instant(text, localZone).plusMillis(1).minusNanos(1).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(EXPECTED, e);
        }
    }

    /** From 2001 on, the number of digits identifies the unit. Other numbers are more likely a duration or a date such as 20300131. */
    private static long ofNumber(BigDecimal number) {
        if (number.signum() == 0) {
            return 0;
        }
        int shift = switch (number.precision() - number.scale()) {
            case 10 -> 3;
            case 13, 14, 15 -> 0;
            case 16 -> -3;
            case 19 -> -6;
            default ->
                throw new IllegalArgumentException("must have 10 digits for epoch seconds, or 13 for milliseconds");
        };
        return number.movePointRight(shift).setScale(0, RoundingMode.CEILING).longValueExact();
    }

    private static Instant instant(String text, Optional<ZoneId> localZone) {
        Matcher parts = DATE_TIME.matcher(text);
        if (!parts.matches()) {
            return DateTimeFormatter.RFC_1123_DATE_TIME
                    .withResolverStyle(ResolverStyle.STRICT)
                    .parse(text, Instant::from);
        }
        String time = parts.group("time");
        LocalDateTime local = LocalDate.parse(parts.group("date"))
                .atTime(
                        time == null
                                ? LocalTime.MIDNIGHT
                                : LocalTime.parse(time.replace(',', '.').replaceFirst("^\\d:", "0$0")));
        String offset = parts.group("utc") == null ? parts.group("offset") : "Z";
        if (offset != null) {
            return local.toInstant(ZoneOffset.of(offset));
        }
        return local.atZone(required(localZone)).toInstant();
    }

    private static ZoneId required(Optional<ZoneId> zone) {
        return zone.orElseThrow(
                () -> new IllegalArgumentException("must include a time zone, as in 2030-01-31T08:00:00Z"));
    }
}
