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
    int requestsInFlight;
    long mutedUntilNs; // the end of the broker's throttle time
    boolean muted;

    Lane(int broker) {
        this.broker = broker;
    }

    void addOpen(Batch batch) {
        link(newestOpen, batch);
        link(batch, null);
    }

    void removeOpen(Batch batch) {
        link(batch.previousOpen, batch.nextOpen);
        batch.previousOpen = null;
        batch.nextOpen = null;
        openBytes -= batch.bytes;
    }

    /** Makes two open batches neighbors. Null represents an end of the list. */
    private void link(Batch before, Batch after) {
        if (before == null) {
            oldestOpen = after;
        } else {
            before.nextOpen = after;
        }
        if (after == null) {
            newestOpen = before;
        } else {
            after.previousOpen = before;
        }
    }

    boolean hasWork() {
        return oldestOpen != null || !ready.isEmpty();
    }
}
