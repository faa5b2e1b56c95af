package io.braid.log.table;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.kafka.common.Uuid;

/**
 * The state of all of a shard's partitions at one moment: the cached rows, and the runs for the rest. Immutable and
 * thread-safe. It does not keep the runs open, so open a {@link #reader} soon and keep that for long work.
 *
 * @param cached the cached rows, which include every partition with a batch in a segment that is not sealed
 */
public record TableSnapshot(
        PartitionTableSnapshot cached,
        ProducerSnapshot producers,
        TransactionSnapshot transactions,
        StoredState stored,
        Generations generations) {

    /** Returns the number of cached, cached or not. */
    public int size() {
        return cached.size();
    }

    /**
     * Opens a reader. Does not block.
     *
     * @throws SegmentDeletedException if the runs have been replaced twice since; take a new snapshot
     */
    public TableReader reader() throws SegmentDeletedException {
        return new TableReader(this);
    }

    /** Looks up one partition without a reader, or returns null. May block. */
    public PartitionState find(long idMsb, long idLsb, int partition) throws IOException {
        PartitionState cached = findCached(idMsb, idLsb, partition);
        if (cached != null || stored.runs().size() == 0) {
            return cached;
        }
        try (StateReader reader = stored.runs().lookups()) {
            return stored.partition(reader, StateEntries.partitionKey(new StateKey(), idMsb, idLsb, partition));
        }
    }

    /** Returns the stream state of a partition, which a copy cannot derive from the remaining batches. May block. */
    public StreamState stream(Uuid topicId, int partition) {
        try {
            PartitionState state = find(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition);
            return state == null ? StreamState.NONE : state.stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    PartitionState findCached(long idMsb, long idLsb, int partition) {
        int row = cached.find(idMsb, idLsb, partition);
        return row < 0 ? null : stateOf(row);
    }

    /** Returns the state in a row of {@link #cached}. */
    public PartitionState stateOf(int row) {
        return cached.state(row, transactions.firstOpen(row, cached.nextOffset(row)), transactions.aborted(row));
    }
}
