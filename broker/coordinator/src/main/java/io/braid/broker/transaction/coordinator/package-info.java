/**
 * The coordinator of transactions: which producer has a transactional id, and what becomes of its transactions.
 *
 * <p>{@link io.braid.broker.transaction.coordinator.TransactionCore} is the pure part, one for each partition of {@code __transaction_state}. A
 * {@link io.braid.broker.transaction.coordinator.TransactionRequest} is decided in a {@link
 * io.braid.broker.transaction.coordinator.TransactionTurn}. What takes part in a transaction is remembered by shard.
 *
 * <p>Read {@code TransactionState} first, then {@code TransactionCore}.
 */
package io.braid.broker.transaction.coordinator;
