package io.braid.broker.transaction;

import java.util.Objects;

/**
 * A participant is about to hold something of a transaction. Immutable.
 *
 * @param announced the client announces what it writes to (AddPartitionsToTxn, AddOffsetsToTxn), so that the participant must be known already;
 *     otherwise (KIP-890, Produce from version 12 on, TxnOffsetCommit from version 5 on) it is added, and the transaction begins if none is open
 */
public record Join(
        String transactionalId, long producerId, short producerEpoch, Participant participant, boolean announced) {
    public Join {
        Objects.requireNonNull(transactionalId);
        Objects.requireNonNull(participant);
    }
}
