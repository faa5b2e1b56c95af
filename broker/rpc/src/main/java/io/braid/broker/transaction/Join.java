package io.braid.broker.transaction;

import java.util.Objects;

/**
 * A request to add a participant to a transaction before it stores any of the transaction's data. Immutable.
 *
 * @param announced true if the client adds partitions explicitly (AddPartitionsToTxn, AddOffsetsToTxn), so that the
 *     participant is only verified. Otherwise (KIP-890: Produce from version 12, TxnOffsetCommit from version 5) the
 *     participant is added, which starts a transaction if none is open
 * @param moved true if the client may have announced a partition while it was in another shard. The participant is then
 *     added, but only to an open transaction. Requires {@code announced} and {@code metadata.version} 14
 */
public record Join(
        String transactionalId,
        long producerId,
        short producerEpoch,
        Participant participant,
        boolean announced,
        boolean moved) {
    public Join {
        Objects.requireNonNull(transactionalId);
        Objects.requireNonNull(participant);
    }

    public Join(
            String transactionalId, long producerId, short producerEpoch, Participant participant, boolean announced) {
        this(transactionalId, producerId, producerEpoch, participant, announced, false);
    }
}
