/** Deletes a shard's expired records and deleted topics. Start with {@link io.braid.broker.shard.retention.ShardDeletions}. */
package io.braid.broker.shard.retention;
