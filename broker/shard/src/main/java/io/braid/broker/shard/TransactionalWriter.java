package io.braid.broker.shard;

import java.util.Objects;

/**
 * The producer of the transactional batches in a request. Immutable.
 *
 * @param announced whether the client registers its partitions with the coordinator (AddPartitionsToTxn); newer
 *     clients write without doing so
 */
public record TransactionalWriter(String transactionalId, long producerId, short producerEpoch, boolean announced) {
    public TransactionalWriter {
        Objects.requireNonNull(transactionalId);
    }
}
