package io.braid.broker.coordinator;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Keeps a partition's log within a multiple of the size of its state, without compaction. When the log holds far more
 * records than the state needs, the state is written as a snapshot, one slice at a time, and all earlier records are
 * deleted.
 *
 * <p>A slice holds complete entries of the state as of the time it is written. Every change during the snapshot is
 * logged after the first slice, so a replay from that slice reaches the same state. A snapshot is also written when a
 * newer record layout becomes available. State on disk follows its slice in separate steps, each as of the time it is
 * written, and the snapshot ends after the last of them. Owned by the partition's thread.
 */
final class LogSnapshotter<R> {
    private static final int MAX_LOG_TO_STATE_RATIO = 4;
    private static final int SLICE_RECORDS = 2000;

    /** The log size, in records, below which no snapshot is needed. Only the simulation changes it. */
    private long minRecords = 10_000;

    private final ArrayDeque<String> keysLeft = new ArrayDeque<>();
    private long startOffset;
    private long nextOffset;
    private boolean writing;
    private boolean outdated;
    private boolean awaitsStored;
    // Whether the next batch holds the first or the last records of the snapshot.
    private boolean begins;
    private boolean ends;
    private long snapshotFrom;

    /** Sets the bounds of the loaded log. */
    void onLoaded(long logStartOffset, long logEndOffset) {
        startOffset = logStartOffset;
        nextOffset = logEndOffset;
    }

    /** Requests a snapshot, for example because the log may hold records in an older layout. */
    void requestSnapshot() {
        outdated = true;
    }

    /** Returns whether a snapshot has been requested or is being written. */
    boolean isBusy() {
        return writing || outdated;
    }

    /** Returns whether a snapshot waits for the steps that copy the state on disk. */
    boolean awaitsStored() {
        return writing && awaitsStored;
    }

    /** Returns whether a slice is due, either to start a snapshot or to continue one. */
    boolean isDue(CoordinatorState<R> state) {
        return writing
                ? !keysLeft.isEmpty() || (awaitsStored && !state.isSnapshottingStored())
                : outdated || nextOffset - startOffset > Math.max(minRecords, MAX_LOG_TO_STATE_RATIO * state.size());
    }

    /** Writes the next slice to {@code records}. */
    void nextSlice(CoordinatorState<R> state, Consumer<R> records) {
        if (!writing) {
            writing = true;
            outdated = false;
            keysLeft.addAll(state.keys());
            begins = true;
        }
        long[] written = {0};
        while (written[0] < SLICE_RECORDS && !keysLeft.isEmpty()) {
            String key = keysLeft.poll();
            state.snapshotStored(key);
            state.snapshot(key, record -> {
                written[0]++;
                records.accept(record);
            });
        }
        awaitsStored = state.isSnapshottingStored();
        ends = keysLeft.isEmpty() && !awaitsStored;
    }

    /** Completes a snapshot whose last slice has no records, and returns the offset below which the log is not needed. */
    OptionalLong finishEmpty() {
        return ends ? appended(nextOffset, nextOffset, takeBegins(), takeEnds()) : OptionalLong.empty();
    }

    /** Returns and clears whether the batches being flushed start the snapshot. */
    boolean takeBegins() {
        boolean taken = begins;
        begins = false;
        return taken;
    }

    boolean takeEnds() {
        boolean taken = ends;
        ends = false;
        return taken;
    }

    /** Records a committed batch. If it completes a snapshot, returns the offset below which the log is not needed. */
    OptionalLong appended(long baseOffset, long batchEnd, boolean beginsSnapshot, boolean endsSnapshot) {
        nextOffset = batchEnd;
        if (beginsSnapshot) {
            snapshotFrom = baseOffset;
        }
        if (!endsSnapshot) {
            return OptionalLong.empty();
        }
        writing = false;
        startOffset = snapshotFrom;
        return OptionalLong.of(snapshotFrom);
    }
}
