package io.braid.broker.transaction.coordinator;

import java.util.Objects;
import java.util.Optional;

/**
 * What is written to {@code __transaction_state}: a transactional id as it is now. Immutable.
 *
 * @param state empty when the id is forgotten
 */
record TransactionRecord(String transactionalId, Optional<TransactionState> state) {
    TransactionRecord {
        Objects.requireNonNull(transactionalId);
        Objects.requireNonNull(state);
    }
}
