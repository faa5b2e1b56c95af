package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorRequest;

/** Something asked of one transactional id: by a client, by a participant, or what came of an effect. */
interface TransactionRequest extends CoordinatorRequest {
    /** Decides it. May be called again when it asked to, by {@link TransactionTurn#awaitEnd}. */
    void decide(TransactionTurn turn);
}
