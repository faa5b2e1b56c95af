package io.braid.broker.config;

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

    private Times() {}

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
            throw new IllegalArgumentException(
                    "must be a time such as 2030-01-31T08:00:00Z, or epoch seconds or milliseconds", e);
        }
    }

    /** From 2001 on, the number of digits identifies the unit. Other numbers are more likely a duration or a date such as 20300131. */
    private static long ofNumber(BigDecimal number) {
        if (number.signum() == 0) {
            return 0;
        }
        int shift =
                switch (number.precision() - number.scale()) {
                    case 10 -> 3;
                    case 13, 14, 15 -> 0;
                    case 16 -> -3;
                    case 19 -> -6;
                    default ->
                        throw new IllegalArgumentException(
                                "must have 10 digits for epoch seconds, or 13 for milliseconds");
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
                .atTime(time == null ? LocalTime.MIDNIGHT : LocalTime.parse(time.replace(',', '.')));
        String offset = parts.group("utc") == null ? parts.group("offset") : "Z";
        if (offset != null) {
            return local.toInstant(ZoneOffset.of(offset));
        }
        return local.atZone(localZone.orElseThrow(
                        () -> new IllegalArgumentException("must include a time zone, as in 2030-01-31T08:00:00Z")))
                .toInstant();
    }
}
