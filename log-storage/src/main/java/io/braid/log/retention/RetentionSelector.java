package io.braid.log.retention;

import io.braid.log.segment.CompactedSet;
import io.braid.log.table.PartitionTableSnapshot;
import java.io.IOException;

/**
 * Drops batches that are below their log start offset, superseded by a compacted segment, or from a deleted partition.
 * Used by one thread.
 */
public final class RetentionSelector implements BatchSelector {
    private static final int UNKNOWN = -2;

    private final PartitionTableSnapshot partitions;
    private final CompactedSet compacted;

    // Cached state of the last partition.
    private int row = UNKNOWN;
    private long idMsb;
    private long idLsb;
    private int partition;
    private long startOffset;

    public RetentionSelector(PartitionTableSnapshot partitions, CompactedSet compacted) {
        this.partitions = partitions;
        this.compacted = compacted;
    }

    @Override
    public Verdict select(Candidate batch) throws IOException {
        boolean same = row != UNKNOWN
                && batch.partition() == partition
                && batch.topicIdMsb() == idMsb
                && batch.topicIdLsb() == idLsb;
        if (!same) {
            loadPartition(batch);
        }
        return row >= 0 && batch.at().lastOffset() >= startOffset ? Verdict.KEEP : Verdict.DROP;
    }

    private void loadPartition(Candidate batch) throws IOException {
        idMsb = batch.topicIdMsb();
        idLsb = batch.topicIdLsb();
        partition = batch.partition();
        row = partitions.find(idMsb, idLsb, partition);
        startOffset =
                row < 0 ? 0 : Math.max(partitions.logStartOffset(row), compacted.endOffset(idMsb, idLsb, partition));
    }
}
