package io.braid.broker.http;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;
import java.util.function.LongSupplier;

/** Formats the {@code Date} header once per second. Thread-safe. */
final class DateHeader {
    private record Formatted(long second, String text) {}

    private final LongSupplier wallMs;
    private volatile Formatted latest = new Formatted(-1, "");

    DateHeader(LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    @SuppressWarnings("JavaUtilDate") // Netty's formatter requires it
    String now() {
        long second = wallMs.getAsLong() / 1000;
        Formatted known = latest;
        if (known.second() != second) {
            known = new Formatted(second, DateFormatter.format(new Date(second * 1000)));
            latest = known;
        }
        return known.text();
    }
}
