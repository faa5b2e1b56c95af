/**
 * The shards on one broker: the threads, logs and messages around the replica core,
 * {@link io.braid.broker.shard.replica.ShardReplica}.
 *
 * <p>Start with {@link io.braid.broker.shard.ShardHost}, which connects the core to the log and to separate classes for
 * pending acknowledgements, reads and waiting fetchers, followers, deletions and more.
 * {@link io.braid.broker.shard.ShardThread} owns a set of hosts, {@link io.braid.broker.shard.OpenShards} holds all
 * hosts, and {@link io.braid.broker.shard.AssignedShards} applies the metadata image to them.
 * {@link io.braid.broker.shard.Shards} is the entry point for request handlers, and
 * {@link io.braid.broker.shard.ShardReplication} is the entry point for the replication network layer.
 */
package io.braid.broker.shard;
