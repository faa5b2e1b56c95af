package io.braid.log.write;

import io.braid.log.entry.LogPosition;
import io.braid.log.files.ChronicleFiles;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.RollCycle;

/**
 * Makes Chronicle roll its files when the log requests it: the cycle number is the ordinal of the active segment
 * instead of a time. Owned by the shard thread; one instance per queue.
 */
final class SegmentCycle implements RollCycle {

    private static final int INDEX_COUNT = 1024;
    private static final int INDEX_SPACING = 64;
    private static final int SEQUENCE_BITS = 32;

    private int segment;

    SegmentCycle(int segment) {
        this.segment = segment;
    }

    void segment(int next) {
        segment = next;
    }

    @Override
    public int current(TimeProvider time, long epoch) {
        return segment;
    }

    @Override
    public String format() {
        return ChronicleFiles.PATTERN;
    }

    @Override
    public int lengthInMillis() {
        return 1000;
    }

    @Override
    public int defaultIndexCount() {
        return INDEX_COUNT;
    }

    @Override
    public int defaultIndexSpacing() {
        return INDEX_SPACING;
    }

    @Override
    public long toIndex(int cycle, long sequenceNumber) {
        return ((long) cycle << SEQUENCE_BITS) + (sequenceNumber & LogPosition.MAX_POSITION);
    }

    @Override
    public long toSequenceNumber(long index) {
        return index & LogPosition.MAX_POSITION;
    }

    @Override
    public int toCycle(long index) {
        return (int) (index >> SEQUENCE_BITS);
    }

    @Override
    public long maxMessagesPerCycle() {
        return (long) INDEX_COUNT * INDEX_COUNT * INDEX_SPACING;
    }
}
