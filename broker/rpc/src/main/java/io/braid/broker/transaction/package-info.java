/**
 * The interface between the shards, which store transactional batches, and the coordinator, which decides transactions.
 *
 * <p>A shard joins a transaction on its first batch ({@link io.braid.broker.transaction.TransactionJoins}) and is
 * notified of the outcome once for all its partitions ({@link io.braid.broker.transaction.TransactionalShards}).
 */
package io.braid.broker.transaction;
