/**
 * The transaction coordinator, which assigns transactional ids to producers and decides the outcome of their
 * transactions.
 *
 * <p>{@link io.braid.broker.transaction.coordinator.TransactionCore} is the pure state machine, one per partition of
 * {@code __transaction_state}. It processes each {@link io.braid.broker.transaction.coordinator.TransactionRequest}
 * with a {@link io.braid.broker.transaction.coordinator.TransactionContext}. Participants are tracked per shard, not per
 * partition.
 *
 * <p>Read {@code TransactionState} first, then {@code TransactionCore}.
 */
package io.braid.broker.transaction.coordinator;
