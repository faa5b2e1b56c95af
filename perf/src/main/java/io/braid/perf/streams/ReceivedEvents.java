package io.braid.perf.streams;

import java.util.function.LongConsumer;

/**
 * Parses the server-sent events of one reader, and checks the order of their values. Like a browser, it ignores an
 * event until it is complete. Owned by one thread.
 */
final class ReceivedEvents {
    private static final char MARK = '^';

    private final LongConsumer deliveries;
    private String incomplete = "";
    private String lastId = "";
    private long nextSequence;
    private long gaps;
    private long duplicates;

    /** @param deliveries receives the scheduled time of each new value */
    ReceivedEvents(LongConsumer deliveries) {
        this.deliveries = deliveries;
    }

    /** Returns a value such as {@code ^17^1234^xxx}, which needs no escaping in any of the APIs. */
    static String value(long sequence, long dueNs, int bytes) {
        String head = "" + MARK + sequence + MARK + dueNs + MARK;
        return head + "x".repeat(Math.max(0, bytes - head.length()));
    }

    /** Returns whether the text completed an event. */
    boolean onText(String more) {
        String text = incomplete.isEmpty() ? more : incomplete + more;
        int end = text.lastIndexOf("\n\n");
        incomplete = end < 0 ? text : text.substring(end + 2);
        int id = text.lastIndexOf("id:", end);
        if (id >= 0) {
            lastId = text.substring(id + 3, text.indexOf('\n', id)).strip();
        }
        for (int at = text.indexOf(MARK); at >= 0 && at < end; ) {
            int second = text.indexOf(MARK, at + 1);
            int third = text.indexOf(MARK, second + 1);
            onValue(Long.parseLong(text, at + 1, second, 10), Long.parseLong(text, second + 1, third, 10));
            at = text.indexOf(MARK, third + 1);
        }
        return end >= 0;
    }

    private void onValue(long sequence, long dueNs) {
        if (sequence < nextSequence) {
            duplicates++;
        } else {
            gaps += sequence - nextSequence;
            nextSequence = sequence + 1;
            deliveries.accept(dueNs);
        }
    }

    /** Discards an incomplete event, and returns the id from which to resume, or "". */
    String resume() {
        incomplete = "";
        return lastId;
    }

    long gaps() {
        return gaps;
    }

    long duplicates() {
        return duplicates;
    }
}
