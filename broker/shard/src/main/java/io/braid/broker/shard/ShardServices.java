package io.braid.broker.shard;

import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.transaction.TransactionJoins;

/**
 * The parts of a broker that open shards call. They are built on {@link Shards}, which therefore receives them when it
 * opens its logs.
 *
 * @param transactions contacted before a shard accepts the first batch of a transaction
 */
public record ShardServices(TransactionJoins transactions, MoveEnvironment moves, FollowListener following) {}
