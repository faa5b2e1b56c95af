/**
 * Transactions: what the shards, which hold their batches, and the coordinator, which decides them, say to each other.
 *
 * <p>A shard joins a transaction at the first batch there ({@link io.braid.broker.transaction.TransactionJoins}) and is told of
 * its end once, for all partitions in it ({@link io.braid.broker.transaction.TransactionalShards}).
 */
package io.braid.broker.transaction;
