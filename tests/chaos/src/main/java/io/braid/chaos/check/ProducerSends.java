package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;
import java.util.Arrays;
import java.util.BitSet;

/** The state of each value of one producer, indexed by sequence number. */
final class ProducerSends {

    private final BitSet read = new BitSet();
    private final BitSet readAtTheEnd = new BitSet();
    private Outcome[] outcomes = {};
    private int[] partitions = {};
    private long[] offsets = {};
    private int size;

    /** One more than the highest sequence. */
    int size() {
        return size;
    }

    void sent(int sequence, Outcome outcome, int partition) {
        reach(sequence);
        outcomes[sequence] = outcome;
        partitions[sequence] = partition;
    }

    /** Records the value's offset. Returns the first observed offset if it differs, otherwise -1. */
    long placed(int sequence, long offset) {
        reach(sequence);
        if (offsets[sequence] < 0) {
            offsets[sequence] = offset;
        }
        return offsets[sequence] == offset ? -1 : offsets[sequence];
    }

    void read(int sequence, boolean atTheEnd) {
        reach(sequence);
        (atTheEnd ? readAtTheEnd : read).set(sequence);
    }

    /** Returns null if the value was never sent. */
    Outcome outcome(int sequence) {
        return outcomes[sequence];
    }

    /** The target partition; undefined if the value was never sent. */
    int partition(int sequence) {
        return partitions[sequence];
    }

    /** The observed offset, or -1. */
    long offset(int sequence) {
        return offsets[sequence];
    }

    /** Whether a reader returned the value before the final read. */
    boolean wasRead(int sequence) {
        return read.get(sequence);
    }

    boolean wasReadAtTheEnd(int sequence) {
        return readAtTheEnd.get(sequence);
    }

    private void reach(int sequence) {
        size = Math.max(size, sequence + 1);
        if (size > outcomes.length) {
            int length = Math.max(size, outcomes.length + (outcomes.length >> 1));
            int before = offsets.length;
            outcomes = Arrays.copyOf(outcomes, length);
            partitions = Arrays.copyOf(partitions, length);
            offsets = Arrays.copyOf(offsets, length);
            Arrays.fill(offsets, before, length, -1);
        }
    }
}
