package io.braid.log.retention;

import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;

/**
 * Drops batches that are below their log start offset, superseded by a compacted segment, or from a deleted partition.
 * Used by one thread.
 */
public final class RetentionSelector implements BatchSelector {
    private final TableReader partitions;
    private final CompactedCursor compacted;

    // Cached state of the last partition.
    private PartitionKey key;
    private long startOffset;
    private PartitionState state;

    public RetentionSelector(TableReader partitions, CompactedSet compacted) {
        this.partitions = partitions;
        this.compacted = compacted.cursor();
    }

    @Override
    public boolean keeps(Candidate batch) throws IOException {
        if (!batch.key().equals(key)) {
            loadPartition(batch.key());
        }
        return batch.at().lastOffset() >= startOffset;
    }

    /** Returns the state of the last batch's partition, or null if it was deleted. */
    public PartitionState state() {
        return state;
    }

    private void loadPartition(PartitionKey next) throws IOException {
        key = next;
        state = partitions.find(key.idMsb(), key.idLsb(), key.partition());
        startOffset = state == null ? Long.MAX_VALUE : Math.max(state.logStartOffset(), compacted.endOffset(key));
    }
}
