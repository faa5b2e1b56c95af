package io.braid.broker.shard.replica;

import io.braid.image.placement.Relocation;
import io.braid.log.config.Durability;
import io.braid.log.table.PartitionKey;
import org.apache.kafka.common.Uuid;

/** Carries a {@link PartitionCopy} of a link, move or restore through the stages of an append. Its buffer has any number of batches. */
final class CopyAppend extends FencedAppend {
    private final PartitionCopy copy;

    CopyAppend(Uuid topicId, int partition, PartitionCopy copy, Durability durability) {
        super(topicId, partition, copy.batches().bytes(), durability, -1);
        this.copy = copy;
    }

    PartitionCopy copy() {
        return copy;
    }

    @Override
    boolean isCopy() {
        return true;
    }

    @Override
    public boolean isFromLink() {
        return !copy.isMoved() && !copy.isRestored();
    }

    @Override
    public boolean isMoved() {
        return !copy.isRestored() && partition() >= PartitionKey.FIRST_MOVED;
    }

    @Override
    public long producerId() {
        return -1;
    }

    /** Returns whether a move is filling this copy of the partition. */
    boolean isIncoming() {
        return relocation()
                .flatMap(Relocation::incoming)
                .filter(target -> target.storedAs() == partition())
                .isPresent();
    }

    boolean acceptsCopies() {
        return fence() == null
                || (copy.isRestored()
                        ? fence().acceptsRestore(copy.restoreId(), topicId(), partition())
                        : fence().acceptsCopies(topicId(), partition()));
    }
}
