/** The path of a shard's appends, from admission to response. Start with {@link io.braid.broker.shard.append.ShardAppends}. */
package io.braid.broker.shard.append;
