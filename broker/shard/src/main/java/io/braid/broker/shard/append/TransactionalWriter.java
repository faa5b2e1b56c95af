package io.braid.broker.shard.append;

import java.util.Objects;

/**
 * The producer of the transactional batches in a request. Immutable.
 *
 * @param announced whether the client registers its partitions with the coordinator (AddPartitionsToTxn); newer
 *     clients write without doing so
 * @param handover whether the task has no batches, and only joins a transaction that a moving partition brings along
 */
public record TransactionalWriter(
        String transactionalId, long producerId, short producerEpoch, boolean announced, boolean handover) {
    public TransactionalWriter {
        Objects.requireNonNull(transactionalId);
    }

    public TransactionalWriter(String transactionalId, long producerId, short producerEpoch, boolean announced) {
        this(transactionalId, producerId, producerEpoch, announced, false);
    }
}
