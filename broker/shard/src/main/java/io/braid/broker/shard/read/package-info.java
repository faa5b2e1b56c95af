/** The snapshots from which clients read a shard, and the waits for new records. Start with {@link io.braid.broker.shard.read.ShardSnapshots}. */
package io.braid.broker.shard.read;
