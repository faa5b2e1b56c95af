package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorRequest;

/** An operation on one transactional id: a request from a client or participant, or the result of a side effect. */
interface TransactionRequest extends CoordinatorRequest {
    /** Processes the request. Called again later if the request calls {@link TransactionContext#awaitEnd}. */
    void decide(TransactionContext context);
}
