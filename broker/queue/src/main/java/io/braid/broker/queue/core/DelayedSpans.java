package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.Row;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Tracks delayed records with one {@link DelayedSpan} per MiB of log. Shortly before a span's next record is due, a
 * rescan turns its earliest records into ranges. Owned by the shard thread.
 */
final class DelayedSpans {
    /** A record that is due within this time always gets a range. */
    static final long SOON_MS = 1000;

    private static final int SPAN_BYTES = 140;
    private static final int MAX_SPAN_OFFSETS = 16_384;
    private static final int MAX_SPAN_LOG_BYTES = 1 << 20;
    private static final int MAX_EXCLUDED = 256;

    // A rescan takes the records that are due soon, some that are due within the window, and a few of any time.
    private static final int MAX_SOON = 4096;
    private static final long WINDOW_MS = 30_000;
    private static final int MAX_IN_WINDOW = 256;
    private static final int MIN_TAKEN = 32;

    private static final Comparator<DelayedSpan> BY_DUE_TIME =
            Comparator.<DelayedSpan>comparingLong(span -> span.nextDueMs).thenComparingLong(span -> span.first);

    private final TreeSet<DelayedSpan> spans = new TreeSet<>(BY_DUE_TIME);
    private final Changes changes;
    /** The span that new records extend, or null. */
    private DelayedSpan open;

    private long openLogBytes;
    private long excluded;

    DelayedSpans(Changes changes) {
        this.changes = changes;
    }

    void restore(Row row) {
        DelayedSpan span = DelayedSpan.of(row);
        spans.add(span);
        excluded += span.excluded.length;
    }

    /** Must see every item that the cursor passes. Returns whether the item is now pending in a span. */
    boolean offer(ScanResult found, int item, long nowMs) {
        openLogBytes += (long) found.count(item) * found.recordBytes(item);
        if (!found.isUnorderedDelay(item)) {
            return false;
        }
        long offset = found.offset(item);
        long dueMs = found.dueMs(item);
        if (open != null
                && (offset - open.first >= MAX_SPAN_OFFSETS
                        || open.syntax != found.scan().mode().delays()
                        || openLogBytes > MAX_SPAN_LOG_BYTES
                        || open.excluded.length == MAX_EXCLUDED)) {
            closeSpan();
        }
        if (dueMs < ScanResult.MALFORMED && open != null) {
            open.excluded = Arrays.copyOf(open.excluded, open.excluded.length + 1);
            open.excluded[open.excluded.length - 1] = offset;
            excluded++;
        }
        if (dueMs <= (open == null ? nowMs + SOON_MS : open.markDueMs)) {
            return false;
        }
        if (open == null) {
            open = new DelayedSpan(
                    offset, found.scan().mode().ordering(), found.scan().mode().delays(), nowMs + SOON_MS);
            openLogBytes = 0;
        }
        if (dueMs < open.nextDueMs) {
            spans.remove(open);
            open.nextDueMs = dueMs;
            spans.add(open);
        }
        open.last = offset;
        open.records++;
        changes.put(open);
        return true;
    }

    /** Makes later records start a new span. */
    void closeSpan() {
        open = null;
    }

    long nextDueMs() {
        return spans.isEmpty() ? Long.MAX_VALUE : spans.first().nextDueMs;
    }

    /** Returns the span with the earliest record. It no longer grows, so that a rescan sees all its records. */
    DelayedSpan startRescan() {
        if (spans.first() == open) {
            closeSpan();
        }
        return spans.first();
    }

    /**
     * Removes the earliest records from a span, and passes them to {@code taken}.
     *
     * @param readsAhead whether there is memory for records that are not due soon
     * @param maxRecords at least 1
     * @return the number of records that the log no longer has
     */
    long onRescan(
            DelayedSpan span,
            ScanResult found,
            long nowMs,
            boolean readsAhead,
            int maxRecords,
            Consumer<RecordRange> taken) {
        int[] pending = IntStream.range(0, found.size())
                .filter(i -> found.isUnorderedDelay(i) && span.isPending(Math.abs(found.dueMs(i)), found.offset(i)))
                .toArray();
        long[] dues = Arrays.stream(pending)
                .mapToLong(i -> Math.abs(found.dueMs(i)))
                .sorted()
                .toArray();
        int count = 0;
        while (count < Math.min(dues.length, maxRecords) && takes(count, dues[count] - nowMs, readsAhead)) {
            count++;
        }

        if (count > 0) {
            span.markDueMs = dues[count - 1];
            long tiesLeft = Arrays.stream(dues, 0, count)
                    .filter(due -> due == span.markDueMs)
                    .count();
            for (int i : pending) {
                long dueMs = Math.abs(found.dueMs(i));
                boolean tie = dueMs == span.markDueMs && tiesLeft-- > 0;
                if (tie) {
                    span.markOffset = found.offset(i);
                }
                if (tie || dueMs < span.markDueMs) {
                    taken.accept(new RecordRange(
                                    found.offset(i),
                                    found.offset(i),
                                    found.recordBytes(i),
                                    ScanResult.NONE,
                                    found.tenant(i))
                            .due(dueMs));
                }
            }
        }
        spans.remove(span);
        long lost = span.records - dues.length;
        span.records = (long) dues.length - count;
        if (span.records == 0) {
            excluded -= span.excluded.length;
            changes.remove(span);
        } else {
            span.nextDueMs = dues[count];
            spans.add(span);
            changes.put(span);
        }
        return lost;
    }

    private static boolean takes(int index, long dueInMs, boolean readsAhead) {
        if (dueInMs <= SOON_MS) {
            return index < MAX_SOON;
        }
        return readsAhead && index < (dueInMs <= WINDOW_MS ? MAX_IN_WINDOW : MIN_TAKEN);
    }

    Collection<DelayedSpan> all() {
        return spans;
    }

    long heapBytes() {
        return (long) SPAN_BYTES * spans.size() + Long.BYTES * excluded;
    }
}
