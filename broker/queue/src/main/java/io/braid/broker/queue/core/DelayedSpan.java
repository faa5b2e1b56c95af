package io.braid.broker.queue.core;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import io.braid.broker.share.DelaySyntax;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * The delayed records in a range of offsets. The log itself stores them: a record is pending if its due time and offset follow the
 * span's mark. Owned by the shard thread.
 */
@SuppressWarnings("EnumOrdinal") // the ordinals are part of the format
final class DelayedSpan extends Stored {
    private static final int FIXED_FIELDS = 6;

    /** A flag in the field of the ordering. */
    private static final int EXTENDED_SYNTAX = 4;

    final long first;
    /** The ordering when the span was created, because records with a lane do not belong to it. */
    final QueueOrdering ordering;

    /** The syntax when the span was created, because records with a malformed header do not belong to it either. */
    final DelaySyntax syntax;

    long last;
    long records;
    long nextDueMs = Long.MAX_VALUE;
    long markDueMs;
    long markOffset = Long.MAX_VALUE;
    /** The ascending offsets whose delay exceeded the retention. A rescan cannot tell, because that setting may change. */
    long[] excluded = {};

    DelayedSpan(long first, QueueOrdering ordering, DelaySyntax syntax, long markDueMs) {
        this.syntax = syntax;
        this.first = first;
        this.ordering = ordering;
        this.markDueMs = markDueMs;
    }

    static DelayedSpan of(Row row) {
        DelayedSpan span = new DelayedSpan(
                row.key(),
                QueueOrdering.values()[(int) row.field(0) & ~EXTENDED_SYNTAX],
                (row.field(0) & EXTENDED_SYNTAX) == 0 ? DelaySyntax.STRICT : DelaySyntax.EXTENDED,
                row.field(1));
        span.markOffset = row.field(2);
        span.last = row.field(3);
        span.records = row.field(4);
        span.nextDueMs = row.field(5);
        span.excluded = row.fieldsFrom(FIXED_FIELDS);
        span.markWritten();
        return span;
    }

    boolean isPending(long dueMs, long offset) {
        return (dueMs > markDueMs || (dueMs == markDueMs && offset > markOffset))
                && Arrays.binarySearch(excluded, offset) < 0;
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.DELAYED_SPAN, first, fields);
    }

    @Override
    protected long[] fields() {
        int mode = ordering.ordinal() | (syntax == DelaySyntax.EXTENDED ? EXTENDED_SYNTAX : 0);
        return LongStream.concat(
                        LongStream.of(mode, markDueMs, markOffset, last, records, nextDueMs), Arrays.stream(excluded))
                .toArray();
    }
}
