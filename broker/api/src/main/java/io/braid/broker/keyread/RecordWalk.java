package io.braid.broker.keyread;

import io.braid.broker.keyread.PartitionRead.Outcome;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.keys.KeyLookup;
import io.braid.log.keys.RecordCopy;
import io.braid.protocol.keys.KeyRecord;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Iterates over the records of one key, or of one value of a header, in a range of one partition, by checking the index's candidates. It reads the log
 * only for those without a usable copy. It keeps only the offset and timestamp of its next record, the <em>head</em>, so that a merge of many walks holds no values. Used by one
 * thread at a time.
 */
final class RecordWalk {
    static final BooleanSupplier TO_THE_END = () -> false;

    private static final long NONE = -1;
    private static final long UNREAD = -2;

    /** A walk reads ahead by as many candidates as it has passed, within these bounds. */
    private static final int MIN_AHEAD = 4;

    private static final int MAX_AHEAD = 64;

    /** Seeking in the index is cheaper than skipping more candidates of an aborted batch or a compacted range. */
    private static final int MAX_SKIPPED = 256;

    private final BatchReads batches;
    private final PartitionRead partition;
    private final byte[] key;
    private final Outcome wanted;
    private final boolean backward;

    /** The offsets that remain to be examined; high is exclusive. */
    private long low;

    private long high;

    private KeyLookup lookup;
    private KeyLookup.Offsets offsets;
    private long candidate = NONE;

    /**
     * The iterator's next result, which shows whether the candidate's batch has another. It is unread unless the candidate
     * is read from the log.
     */
    private long following = UNREAD;

    private long examined;
    private long nextReadAhead = MIN_AHEAD;
    private boolean hasHead;
    private long headTimestampMs;

    RecordWalk(
            BatchReads batches,
            PartitionRead partition,
            byte[] key,
            Outcome wanted,
            boolean backward,
            long low,
            long high) {
        this.batches = batches;
        this.partition = partition;
        this.key = key;
        this.wanted = wanted;
        this.backward = backward;
        this.low = Math.max(low, Math.min(high, partition.erasedBelow(key)));
        this.high = high;
    }

    /**
     * Finds the head, and returns whether there is one.
     *
     * @param giveUp is asked after each step that has advanced the position
     */
    boolean find(BooleanSupplier giveUp) throws IOException {
        while (!hasHead && hasCandidate()) {
            RecordCopy copy = copy();
            if (copy == null) {
                examineBatch();
            } else if (partition.outcomeOf(copy, candidate) == wanted) {
                hasHead = true;
                headTimestampMs = copy.timestampMs();
            } else {
                pop();
            }
            if (!hasHead && giveUp.getAsBoolean()) {
                break;
            }
        }
        return hasHead;
    }

    /** Returns the candidate's copy, or null if only the log can tell whether the record exists. */
    @SuppressWarnings("ReferenceEquality")
    private RecordCopy copy() throws IOException {
        if (following == UNREAD && lookup != partition.lookup()) {
            long first = seek();
            following = first == candidate ? UNREAD : first; // A merge may have dropped the candidate.
        }
        RecordCopy copy = following == UNREAD ? offsets.copy() : null;
        if (copy != null && (hasHead || isUsable(copy))) {
            return copy;
        }
        following = following == UNREAD ? offsets.next() : following;
        return null;
    }

    private boolean isUsable(RecordCopy copy) throws IOException {
        if (!partition.isByHeader()) {
            return partition.stillHas(key, candidate, copy);
        }
        batches.work().spend(ReadWork.LOOKUP_BYTES); // The copy is stored under the record's key.
        return partition.selects(key, candidate, offsets.recordKey(), copy.headers())
                && partition.stillHas(offsets.recordKey(), candidate, copy);
    }

    private void examineBatch() throws IOException {
        if (examined >= nextReadAhead && batches.work().mayBlock()) {
            readAhead();
        }
        BatchWindow window = batches.read(partition, candidate, following, backward, wanted);
        examined++;
        KeyRecord record = window.find(candidate, key);
        if (record != null) {
            hasHead = true;
            headTimestampMs = record.timestampMs();
        } else {
            boolean skipsWindow = window.matches().isEmpty();
            moveTo(
                    backward
                            ? Math.max(low, skipsWindow ? window.from() : candidate)
                            : Math.min(high, skipsWindow ? window.to() : candidate + 1));
            candidate = NONE;
        }
    }

    /** Starts a new iterator at the position, and returns its first result. */
    private long seek() throws IOException {
        KeyLookup.Offsets opened = partition.candidates(key, position(), backward);
        long first = opened.next();
        offsets = opened;
        lookup = partition.lookup();
        batches.work().spend(lookup.takeCost());
        return first;
    }

    /** Starts to load the batches of the next candidates concurrently, unless the farthest of them is in memory. */
    private void readAhead() throws IOException {
        long[] ahead = new long[(int) Math.min(examined, MAX_AHEAD)];
        nextReadAhead = examined + ahead.length;
        KeyLookup.Offsets next = partition.candidates(key, position(), backward);
        int count = 0;
        for (long offset = next.next(); count < ahead.length && offset >= low && offset < high; offset = next.next()) {
            ahead[count++] = offset;
        }
        if (count > 1 && partition.view().prefetch(ahead[count - 1])) {
            for (int i = 0; i < count - 1; i++) {
                var unused = partition.view().prefetch(ahead[i]);
            }
        }
        batches.work().spend(ReadWork.LOOKUP_BYTES);
    }

    /** Returns whether the index has another candidate, and moves up to it. Reads no batch. */
    @SuppressWarnings("ReferenceEquality")
    boolean hasCandidate() throws IOException {
        for (int skipped = 0; candidate == NONE && low < high; skipped++) {
            batches.work().checkSlice();
            if (offsets == null || lookup != partition.lookup() || skipped == MAX_SKIPPED) {
                following = seek();
            }
            long next = following == UNREAD ? offsets.next() : following;
            following = UNREAD;
            batches.work().spend(ReadWork.CANDIDATE_BYTES);
            if (next == KeyLookup.END || (backward ? next < low : next >= high)) {
                moveTo(backward ? low : high);
            } else if (next >= low && next < high) {
                candidate = next;
                moveTo(backward ? next + 1 : next);
            }
        }
        return candidate != NONE;
    }

    private void moveTo(long position) {
        if (backward) {
            high = position;
        } else {
            low = position;
        }
    }

    /** Returns the position from which another walk would continue this one. */
    long position() {
        return backward ? high : low;
    }

    /** Returns whether the walk is known to have no further record. */
    boolean hasEnded() {
        return low >= high;
    }

    long headOffset() {
        return candidate;
    }

    long headTimestampMs() {
        return headTimestampMs;
    }

    KeyRecord head() throws IOException {
        RecordCopy copy = copy();
        if (copy != null) {
            batches.work().spend(copy.sizeInBytes());
            return copy.toRecord(partition.partition(), candidate, offsets.recordKey());
        }
        KeyRecord record =
                batches.read(partition, candidate, following, backward, wanted).find(candidate, key);
        if (record == null) {
            throw new SegmentDeletedException("offset " + candidate + " was deleted during a read");
        }
        return record;
    }

    /** Moves past the head. */
    void pop() {
        moveTo(backward ? candidate : candidate + 1);
        candidate = NONE;
        hasHead = false;
    }
}
