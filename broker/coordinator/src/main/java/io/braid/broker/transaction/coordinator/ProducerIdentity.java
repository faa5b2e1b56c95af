package io.braid.broker.transaction.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** A producer as it calls itself. Immutable. */
record ProducerIdentity(long id, short epoch) {
    /** Whether the transactional id belongs to it; how clients are told that it does not is Kafka's. */
    Errors check(TransactionState state) {
        if (id != state.producerId()) {
            boolean next = id == state.nextProducerId()
                    && epoch == 0; // told already, and the last transaction is still ending
            return next ? Errors.NONE : Errors.INVALID_PRODUCER_ID_MAPPING;
        }
        return epoch == state.producerEpoch() ? Errors.NONE : Errors.PRODUCER_FENCED;
    }
}
