package io.braid.client.producer;

import java.util.ArrayDeque;

/**
 * The send state for one broker: the chunk that its records are written to, its open batches, and the partitions that
 * have closed batches. Each partition with unacknowledged records belongs to the lane of its leader. Guarded by the
 * producer's lock.
 */
final class Lane {
    /** Identifies the lane for partitions without a known leader. Nothing is sent from it. */
    static final int NO_BROKER = -1;

    final int broker;
    final ArrayDeque<PartitionState> ready = new ArrayDeque<>();
    BufferChunk chunk; // the chunk being written, or null
    Batch oldestOpen; // head of the list of open batches, oldest first
    Batch newestOpen;
    int openBytes;
    int openCount;
    int requestsInFlight;
    long mutedUntilNs; // the end of the broker's throttle time
    boolean muted;

    Lane(int broker) {
        this.broker = broker;
    }

    void addOpen(Batch batch) {
        batch.previousOpen = newestOpen;
        if (newestOpen == null) {
            oldestOpen = batch;
        } else {
            newestOpen.nextOpen = batch;
        }
        newestOpen = batch;
        openCount++;
    }

    void removeOpen(Batch batch) {
        if (batch.previousOpen == null) {
            oldestOpen = batch.nextOpen;
        } else {
            batch.previousOpen.nextOpen = batch.nextOpen;
        }
        if (batch.nextOpen == null) {
            newestOpen = batch.previousOpen;
        } else {
            batch.nextOpen.previousOpen = batch.previousOpen;
        }
        batch.previousOpen = null;
        batch.nextOpen = null;
        openCount--;
        openBytes -= batch.bytes;
    }

    boolean hasWork() {
        return oldestOpen != null || !ready.isEmpty();
    }
}
