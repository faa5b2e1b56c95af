package io.braid.client.producer;

import java.util.Collection;
import org.agrona.collections.Long2ObjectHashMap;

/** Holds all unacknowledged batches, with their partitions and lanes. Guarded by the producer's lock. */
final class Pending {
    final Lanes lanes;
    final BatchList batches = new BatchList();
    final RecordSpace space;
    final TransactionGate gate = new TransactionGate();
    private final Long2ObjectHashMap<PartitionState> partitions = new Long2ObjectHashMap<>();

    Pending(Lanes lanes, RecordSpace space) {
        this.lanes = lanes;
        this.space = space;
    }

    /** Returns null if the partition has no pending batches. */
    PartitionState get(TopicState topic, int partition) {
        return partitions.get(PartitionState.key(topic.index, partition));
    }

    void add(PartitionState state) {
        partitions.put(state.key(), state);
    }

    void remove(PartitionState state) {
        partitions.remove(state.key());
    }

    Collection<PartitionState> partitions() {
        return partitions.values();
    }

    /** Closes a partition's open batch and queues it for sending. */
    void closeOpen(PartitionState state) {
        Batch batch = state.open;
        state.open = null;
        state.lane.removeOpen(batch);
        state.enqueue(batch);
        list(state);
    }

    /** Appends a partition to its lane's ready list if it has a batch that may be sent. */
    void list(PartitionState state) {
        if (!state.listed && !state.delayed && state.hasQueued() && !state.blocked() && gate.admits(state)) {
            state.listed = true;
            state.lane.ready.addLast(state);
        }
    }

    /** Releases the memory of a batch. */
    void release(Batch batch) {
        batches.remove(batch);
        space.release(batch);
    }
}
