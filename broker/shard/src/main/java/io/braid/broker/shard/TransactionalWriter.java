package io.braid.broker.shard;

import java.util.Objects;

/**
 * Who writes the transactional batches of a request. Immutable.
 *
 * @param announced the client has told the coordinator where it writes (AddPartitionsToTxn); newer ones just write
 */
public record TransactionalWriter(String transactionalId, long producerId, short producerEpoch, boolean announced) {
    public TransactionalWriter {
        Objects.requireNonNull(transactionalId);
    }
}
