package io.braid.client.producer;

import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongHashSet;

/**
 * Controls what a transactional producer may send. Records are accepted only while a transaction is open. Below
 * {@code transaction.version} 2, a partition's batches are sent only after it has been announced, that is, added to the
 * transaction with AddPartitionsToTxn. For a non-transactional producer, the gate is always open. Guarded by the
 * producer's lock.
 */
final class TransactionGate {
    private final LongHashSet announced = new LongHashSet();
    private final LongHashSet awaited = new LongHashSet();
    private List<PartitionState> unannounced = new ArrayList<>();
    private boolean announces;
    private boolean used;
    private RuntimeException rejection; // the reason for rejecting records, or null

    /** @throws RuntimeException with the reason, if records are currently rejected */
    void check() {
        if (rejection != null) {
            throw rejection;
        }
    }

    /** Returns whether the partition's batches may be sent. If not, queues the partition to be announced. */
    boolean admits(PartitionState state) {
        if (!announces || announced.contains(state.key())) {
            return true;
        }
        if (awaited.add(state.key())) {
            unannounced.add(state);
        }
        return false;
    }

    /** Starts accepting records for a new transaction. */
    void open(boolean byAnnouncement) {
        rejection = null;
        used = false;
        announces = byAnnouncement;
        announced.clear();
        awaited.clear();
        unannounced = new ArrayList<>();
    }

    /** Stops accepting records. */
    void close(RuntimeException reason) {
        rejection = reason;
    }

    /** Records that batches were drained for sending. */
    void sent() {
        used = true;
    }

    /** Returns whether any batch was sent since the last {@link #open}. */
    boolean used() {
        return used;
    }

    /** Returns the partitions to add to the transaction. Each is returned once. */
    List<PartitionState> takeUnannounced() {
        List<PartitionState> taken = unannounced;
        unannounced = taken.isEmpty() ? taken : new ArrayList<>();
        return taken;
    }

    /** Records that the coordinator has added these partitions. */
    void announced(List<PartitionState> partitions) {
        for (PartitionState state : partitions) {
            announced.add(state.key());
            awaited.remove(state.key());
        }
    }
}
