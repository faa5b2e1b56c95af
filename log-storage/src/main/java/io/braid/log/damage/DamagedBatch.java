package io.braid.log.damage;

import io.braid.log.index.BatchLocation;
import io.braid.log.table.PartitionKey;

/**
 * A corrupt batch that another replica's copy can replace.
 *
 * @param at the batch's offsets, size and position, according to the index
 */
public record DamagedBatch(PartitionKey partition, BatchLocation at) {
    public long baseOffset() {
        return at.baseOffset();
    }

    public long lastOffset() {
        return at.lastOffset();
    }

    @Override
    public String toString() {
        return partition.topicId() + "-" + partition.partition() + " offsets " + at.baseOffset() + ".."
                + at.lastOffset();
    }
}
