package io.braid.broker.transaction.coordinator;

import java.util.Objects;
import java.util.Optional;

/**
 * A record of {@code __transaction_state}, which holds the full state of a transactional id. Immutable.
 *
 * @param state empty for a tombstone
 */
record TransactionRecord(String transactionalId, Optional<TransactionState> state) {
    TransactionRecord {
        Objects.requireNonNull(transactionalId);
        Objects.requireNonNull(state);
    }
}
