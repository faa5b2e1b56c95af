package io.braid.broker.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.value.Quantities;
import io.braid.broker.config.value.Times;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The header that delays a record. If a record has several, the last one applies. The due time depends only on the record, so every scan
 * and every leader finds the same one.
 *
 * @param value the start of the value; empty for null
 */
public record DelayHeader(String name, String value, DelaySyntax syntax) {
    /** The due time of a header that cannot be parsed. */
    public static final long MALFORMED = -1;

    private static final int MAX_VALUE_BYTES = 64;
    private static final byte[] AT = ShareExtensions.DELIVER_AT.getBytes(UTF_8);
    private static final byte[] AFTER = ShareExtensions.DELIVER_AFTER.getBytes(UTF_8);
    /** Keeps the negated due times apart from {@link #MALFORMED}. */
    private static final long MIN_DUE_MS = 2;
    /** The end of the year 9999. A larger number has the wrong unit. */
    private static final long MAX_DUE_MS = 253_402_300_799_999L;

    /** September 2001. A smaller number has the wrong unit. */
    private static final long MIN_EPOCH_MS = 1_000_000_000_000L;

    /** A small number with a fraction, such as 1.5, probably means seconds. */
    private static final Pattern MILLISECONDS =
            Pattern.compile("\\d+(\\.0+)?|\\d{4,}\\.\\d+|\\d(\\.\\d+)?[eE]\\+?\\d{1,2}");

    /** Reads the rest of a record from its value on. Returns null if it has no delay header. */
    public static DelayHeader read(RecordInput record, DelaySyntax syntax) throws IOException {
        record.skipField();
        DelayHeader found = null;
        for (int left = record.readVarint(); left > 0; left--) {
            byte[] key = readStart(record, AFTER.length + 1);
            boolean at = Arrays.equals(key, AT);
            if (at || Arrays.equals(key, AFTER)) {
                found = new DelayHeader(
                        at ? ShareExtensions.DELIVER_AT : ShareExtensions.DELIVER_AFTER,
                        new String(readStart(record, MAX_VALUE_BYTES), UTF_8),
                        syntax);
            } else {
                record.skipField();
            }
        }
        return found;
    }

    /** Returns whether a buffer has the name of a delay header at a position. */
    public static boolean isName(ByteBuffer in, int at, int length) {
        byte[] name = length == AT.length ? AT : AFTER;
        boolean same = length == name.length;
        for (int i = 0; same && i < length; i++) {
            same = in.get(at + i) == name[i];
        }
        return same;
    }

    /** Returns the start of a record's next field, and skips the rest. */
    public static byte[] readStart(RecordInput record, int maxBytes) throws IOException {
        int length = Math.max(0, record.readVarint());
        byte[] start = new byte[Math.min(length, maxBytes)];
        record.read(start, start.length);
        record.skip(length - start.length);
        return start;
    }

    /** Returns the due time in epoch milliseconds, or {@link #MALFORMED}. */
    public long dueMs(long timestampMs) {
        try {
            return parse(timestampMs);
        } catch (IllegalArgumentException e) {
            return MALFORMED;
        }
    }

    private boolean isRelative() {
        return name.equals(ShareExtensions.DELIVER_AFTER);
    }

    private long parse(long timestampMs) {
        String text = value.strip();
        require(
                !text.isEmpty() && value.length() < MAX_VALUE_BYTES,
                "must be a string of 1 to " + (MAX_VALUE_BYTES - 1) + " characters");
        require(!isRelative() || timestampMs >= 0, "needs a record with a timestamp");
        long ms = syntax == DelaySyntax.EXTENDED ? parseExtended(text) : parseStrict(text);
        long baseMs = isRelative() ? timestampMs : 0;
        require(ms >= 0 && ms <= MAX_DUE_MS - baseMs, "must be due between the years 1970 and 9999");
        return Math.max(MIN_DUE_MS, baseMs + ms);
    }

    private long parseExtended(String text) {
        if (!isRelative()) {
            return Times.epochMs(text, Optional.empty());
        }
        return MILLISECONDS.matcher(text).matches()
                ? (long) Math.ceil(Double.parseDouble(text))
                : Quantities.milliseconds(text);
    }

    private long parseStrict(String text) {
        try {
            if (isRelative()) {
                return Character.isDigit(text.charAt(0))
                        ? Long.parseLong(text)
                        : Duration.parse(text).toMillis();
            }
            if (text.indexOf(':') >= 0) {
                return OffsetDateTime.parse(text).toInstant().toEpochMilli();
            }
            long ms = Long.parseLong(text);
            require(ms == 0 || ms >= MIN_EPOCH_MS, "must have 13 digits for epoch milliseconds");
            return ms;
        } catch (NumberFormatException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "must be milliseconds or ISO 8601 until you run braid features upgrade", e);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Explains why the header was not applied. */
    public String problem(long timestampMs) {
        String cause;
        try {
            cause = "is due at " + Instant.ofEpochMilli(parse(timestampMs))
                    + ", which exceeds the topic's retention.ms. Raise retention.ms, or shorten the delay.";
        } catch (IllegalArgumentException e) {
            cause = "is not a " + (isRelative() ? "delay" : "time") + ": it " + e.getMessage() + ".";
        }
        return "The header " + name + "='" + value.replaceAll("\\p{Cc}", "?") + "' " + cause;
    }
}
