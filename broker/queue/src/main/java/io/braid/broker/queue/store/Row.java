package io.braid.broker.queue.store;

import java.util.Arrays;

/**
 * One row of a queue's stored state, or its deletion. {@code QueueRecordFormat} lists the fields. Immutable.
 *
 * @param fields none for a deletion; the row takes ownership of the array
 */
@SuppressWarnings("ArrayRecordComponent") // never modified or compared
public record Row(Table table, long key, long... fields) {
    /** The kinds of rows. The ordinals are stored. */
    public enum Table {
        POSITION,
        RANGE,
        LANE,
        TENANT,
        DELAYED_SPAN,
        DEAD_LETTER_INTENT,
        DEAD_LETTER_PAGE,
        REDRIVE
    }

    public int width() {
        return fields.length;
    }

    public long field(int index) {
        return fields[index];
    }

    /** Returns a copy of the fields from an index on. */
    public long[] fieldsFrom(int index) {
        return Arrays.copyOfRange(fields, index, fields.length);
    }

    public boolean isDeletion() {
        return fields.length == 0;
    }

    @Override
    public String toString() {
        return table + " " + key + " " + Arrays.toString(fields);
    }
}
