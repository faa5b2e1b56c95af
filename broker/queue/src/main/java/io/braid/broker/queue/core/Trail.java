package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import java.util.Set;

/**
 * The records of one lane or tenant that the cursor has passed, but that have no {@link RecordRange} yet: all of its records
 * from {@link #from} to {@link #last}. Only these bounds are stored; a rescan finds the records. Owned by the shard thread.
 */
abstract class Trail extends Stored {
    final long hash;
    long from;
    long last = -1;
    /** The number of records, not counting later deletions. */
    long records;
    /** The offset from which the log must be scanned again. */
    long position;
    /** Whether the current rescan has found more records than fit in memory. */
    boolean full;

    Trail(long hash) {
        this.hash = hash;
    }

    final void restore(Row row) {
        from = row.field(0);
        last = row.field(1);
        records = row.field(2);
        position = from;
        markWritten();
    }

    final boolean hasRecords() {
        return from <= last;
    }

    final boolean needsRescan() {
        return position <= last;
    }

    final void extend(long firstOffset, long lastOffset) {
        if (!hasRecords()) {
            from = firstOffset;
            records = 0;
        }
        if (!needsRescan()) {
            position = firstOffset;
        }
        last = lastOffset;
        records += lastOffset - firstOffset + 1;
    }

    /** Returns whether an item of a rescan holds this trail's next records. */
    final boolean expects(ScanResult found, int item) {
        return !full
                && needsRescan()
                && position >= found.scan().fromOffset()
                && found.lastOffset(item) >= position
                && found.offset(item) <= last;
    }

    /** Moves past the offsets in which a rescan found nothing more. Returns false if the rescan missed this trail. */
    final boolean endRescan(ScanResult found) {
        boolean covered = position >= found.scan().fromOffset() && position <= found.endOffset();
        if (covered && !full) {
            position = Math.min(found.endOffset(), last + 1);
        }
        full = false;
        return covered;
    }

    /** Returns the number of records that rescans did not find, once the trail has ended. */
    final long takeMissing() {
        long missing = hasRecords() ? 0 : records;
        records -= missing;
        return missing;
    }

    final void store(Changes changes) {
        if (hasRecords()) {
            changes.put(this);
        } else {
            changes.remove(this);
        }
    }

    /** Returns the first of a set of trails, or null, and moves it to the end. */
    static <T extends Trail> T takeTurn(Set<T> trails) {
        if (trails.isEmpty()) {
            return null;
        }
        T next = trails.iterator().next();
        trails.remove(next);
        trails.add(next);
        return next;
    }
}
