package io.braid.broker.transaction.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** A producer's id and epoch. Immutable. */
public record ProducerIdentity(long id, short epoch) {
    /** Checks that this producer owns the transactional id, and returns the same errors as Kafka if it does not. */
    Errors check(TransactionState state) {
        if (id != state.producerId()) {
            // The producer already uses its new id while the previous transaction completes.
            boolean next = id == state.nextProducerId() && epoch == 0;
            return next ? Errors.NONE : Errors.INVALID_PRODUCER_ID_MAPPING;
        }
        return epoch == state.producerEpoch() ? Errors.NONE : Errors.PRODUCER_FENCED;
    }

    /** Like {@link #check} for a write. No transaction may start in the highest epoch, because no abort could fence it. */
    Errors checkWrite(TransactionState state) {
        return epoch > TransactionState.LAST_EPOCH && id == state.producerId() ? Errors.PRODUCER_FENCED : check(state);
    }
}
