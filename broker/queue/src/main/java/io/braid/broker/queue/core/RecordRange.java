package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import io.braid.broker.share.AcquiredRange;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Consecutive unfinished records with the same state. A range with a lane has one record. Owned by the shard thread. */
@SuppressWarnings("EnumOrdinal") // the ordinals are part of the format
final class RecordRange extends Stored {
    /** The ordinals are stored. */
    enum State {
        READY,
        /** Waits for {@link #dueMs}: a backoff, or a delay header. */
        WAITING,
        /** Was redriven, and waits for another record of its lane. */
        BLOCKED,
        /** Waits to be written to the dead-letter topic. */
        DEAD,
        /** Belongs to the batch of dead letters in flight. */
        SENDING,
        /** Locked until {@link #dueMs}. Locks are not stored, so this state is stored as {@link #READY}. */
        ACQUIRED
    }

    static final Comparator<RecordRange> BY_OFFSET = (a, b) -> Long.compare(a.first, b.first);

    final long first;
    final long lane;
    final long tenant;
    final int recordBytes;
    long last;
    State state = State.READY;
    /** The number of deliveries that have ended. */
    int deliveries;

    long dueMs;
    DeadLetterBatch.Cause cause = DeadLetterBatch.Cause.NONE;
    /** The lane whose head this range is, or null. */
    Lane headOf;

    /** The position in {@link OffsetRanges}. */
    int index;
    /** The number of records that were first delivered together with these, or 0 if unknown. */
    int cohort;

    RecordRange(long first, long last, int recordBytes, long lane, long tenant) {
        this.first = first;
        this.last = last;
        this.recordBytes = recordBytes;
        this.lane = lane;
        this.tenant = tenant;
    }

    static RecordRange of(Row row) {
        RecordRange range = new RecordRange(
                row.key(), row.key() + row.field(0) - 1, (int) row.field(1), row.field(2), row.field(3));
        range.state = State.values()[(int) row.field(4)];
        range.deliveries = (int) row.field(5);
        range.dueMs = row.field(6);
        range.cause = DeadLetterBatch.Cause.values()[(int) row.field(7)];
        range.markWritten();
        return range;
    }

    /** Returns the offsets of ranges in ascending order, for a read on another thread. */
    static List<AcquiredRange> offsetsOf(Stream<RecordRange> ranges) {
        return ranges.sorted(BY_OFFSET)
                .map(range -> new AcquiredRange(range.first, range.last, range.deliveries))
                .toList();
    }

    /** Applies the due time that a scan found. */
    RecordRange due(long scannedDueMs) {
        dueMs = Math.max(0, scannedDueMs);
        cause = scannedDueMs < 0 ? DeadLetterBatch.Cause.INVALID_DELAY : DeadLetterBatch.Cause.NONE;
        return this;
    }

    int count() {
        return (int) (last - first + 1);
    }

    boolean isDead() {
        return state == State.DEAD || state == State.SENDING;
    }

    /** Removes the records from an offset on, and returns them. */
    RecordRange cutAt(long offset) {
        RecordRange rest = new RecordRange(offset, last, recordBytes, lane, tenant);
        rest.state = state;
        rest.deliveries = deliveries;
        rest.dueMs = dueMs;
        rest.cause = cause;

        rest.cohort = cohort;
        last = offset - 1;
        return rest;
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.RANGE, first, fields);
    }

    @Override
    protected long[] fields() {
        State stored = state == State.ACQUIRED ? State.READY : state;
        return new long[] {
            count(),
            recordBytes,
            lane,
            tenant,
            stored.ordinal(),
            deliveries,
            state == State.WAITING || state == State.BLOCKED ? dueMs : 0,
            cause.ordinal()
        };
    }
}
