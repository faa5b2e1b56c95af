package io.braid.broker.fetch;

import io.braid.broker.shard.replica.PartitionSlots;
import java.util.function.IntConsumer;

/**
 * A client's request parameters for the partitions of one topic, at up to 36 bytes each. Owned by the connection's
 * event loop.
 */
final class PackedPositions extends PartitionSlots {
    /** The flag in the sign bit of an offset that marks a partition as queued for reading. */
    private static final long QUEUED = Long.MIN_VALUE;

    /** The maximum bytes, the current leader epoch and the last fetched epoch. */
    private static final int PARAMETERS = 3;

    private long[] offsets = {};
    private int[] parameters = {};

    boolean contains(int partition) {
        return first(partition) != NONE;
    }

    void add(int partition) {
        expectMany();
        int slot = insert(partition);
        offsets[slot] = 0;
    }

    void remove(int partition) {
        delete(first(partition));
    }

    /** Stores the parameters of a partition that was added. Its fetch offset must not be negative. */
    void store(FetchPartition p) {
        int slot = first(p.key().partition());
        offsets[slot] = (offsets[slot] & QUEUED) | p.fetchOffset();
        parameters[slot * PARAMETERS] = p.maxBytes();
        parameters[slot * PARAMETERS + 1] = p.currentLeaderEpoch();
        parameters[slot * PARAMETERS + 2] = p.lastFetchedEpoch();
    }

    void restore(FetchPartition p) {
        int slot = first(p.key().partition());
        int at = slot * PARAMETERS;
        p.update(offsets[slot] & ~QUEUED, parameters[at], parameters[at + 1], parameters[at + 2]);
    }

    /** Sets or clears a partition's flag. Returns false if the partition is missing or the flag is unchanged. */
    boolean setQueued(int partition, boolean queued) {
        int slot = first(partition);
        if (slot == NONE || (offsets[slot] < 0) == queued) {
            return false;
        }
        offsets[slot] ^= QUEUED;
        return true;
    }

    void forEach(IntConsumer action) {
        for (int slot = 0; slot < slots(); slot++) {
            if (partitionAt(slot) != NONE) {
                action.accept(partitionAt(slot));
            }
        }
    }

    @Override
    protected Transfer reallocate(int slots) {
        long[] oldOffsets = offsets;
        int[] oldParameters = parameters;
        offsets = new long[slots];
        parameters = new int[slots * PARAMETERS];
        return (from, to) -> copy(oldOffsets, oldParameters, from, to);
    }

    @Override
    protected void move(int from, int to) {
        copy(offsets, parameters, from, to);
    }

    private void copy(long[] sourceOffsets, int[] sourceParameters, int from, int to) {
        offsets[to] = sourceOffsets[from];
        System.arraycopy(sourceParameters, from * PARAMETERS, parameters, to * PARAMETERS, PARAMETERS);
    }
}
