package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.core.ScanResult;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Arrays;

/**
 * The header that delays a record. If a record has several, the last one applies. The due time depends only on the record, so every scan
 * and every leader finds the same one.
 *
 * @param value the start of the value; empty for null
 */
record DelayHeader(String name, String value) {
    private static final int MAX_VALUE_BYTES = 64;
    private static final byte[] AT = ShareExtensions.DELIVER_AT.getBytes(UTF_8);
    private static final byte[] AFTER = ShareExtensions.DELIVER_AFTER.getBytes(UTF_8);
    /** Keeps the negated due times apart from {@link ScanResult#MALFORMED}. */
    private static final long MIN_DUE_MS = 2;
    /** The end of the year 9999. A larger number has the wrong unit. */
    private static final long MAX_DUE_MS = 253_402_300_799_999L;

    /** Reads the rest of a record from its value on. Returns null if it has no delay header. */
    static DelayHeader read(RecordStream record) throws IOException {
        record.skipField();
        DelayHeader found = null;
        for (int left = record.readVarint(); left > 0; left--) {
            byte[] key = readStart(record, AFTER.length + 1);
            boolean at = Arrays.equals(key, AT);
            if (at || Arrays.equals(key, AFTER)) {
                found = new DelayHeader(
                        at ? ShareExtensions.DELIVER_AT : ShareExtensions.DELIVER_AFTER,
                        new String(readStart(record, MAX_VALUE_BYTES), UTF_8));
            } else {
                record.skipField();
            }
        }
        return found;
    }

    /** Returns the start of a record's next field, and skips the rest. */
    static byte[] readStart(RecordStream record, int maxBytes) throws IOException {
        int length = Math.max(0, record.readVarint());
        byte[] start = new byte[Math.min(length, maxBytes)];
        record.read(start, start.length);
        record.skip(length - start.length);
        return start;
    }

    /** Returns the due time in epoch milliseconds, or {@link ScanResult#MALFORMED}. */
    long dueMs(long timestampMs) {
        String text = value.strip();
        boolean relative = name.equals(ShareExtensions.DELIVER_AFTER);
        if (text.isEmpty() || value.length() >= MAX_VALUE_BYTES || (relative && timestampMs < 0)) {
            return ScanResult.MALFORMED;
        }
        try {
            long ms;
            if (relative) {
                ms = Character.isDigit(text.charAt(0))
                        ? Long.parseLong(text)
                        : Duration.parse(text).toMillis();
            } else {
                ms = text.indexOf(':') < 0
                        ? Long.parseLong(text)
                        : OffsetDateTime.parse(text).toInstant().toEpochMilli();
            }
            long dueMs = Math.addExact(ms, relative ? timestampMs : 0);
            return ms < 0 || dueMs > MAX_DUE_MS ? ScanResult.MALFORMED : Math.max(MIN_DUE_MS, dueMs);
        } catch (NumberFormatException | DateTimeException | ArithmeticException e) {
            return ScanResult.MALFORMED;
        }
    }

    /** Explains why the header was not applied. */
    String problem(long timestampMs) {
        String cause;
        if (dueMs(timestampMs) != ScanResult.MALFORMED) {
            cause =
                    "exceeds the topic's retention.ms, so the record would expire first. Raise retention.ms or shorten the delay.";
        } else if (name.equals(ShareExtensions.DELIVER_AT)) {
            cause = "is not a time. Use epoch milliseconds or ISO 8601, such as 2030-01-31T08:00:00Z, as text.";
        } else if (timestampMs < 0) {
            cause = "needs a record with a timestamp.";
        } else {
            cause = "is not a delay. Use milliseconds or ISO 8601, such as PT5M, as text.";
        }
        return "The header " + name + "='" + value.replaceAll("\\p{Cc}", "?") + "' " + cause;
    }
}
