/**
 * The shards on one broker: the threads, logs and messages around the core that decides, which is
 * {@link io.braid.broker.shard.replica.ShardReplica}.
 *
 * <p>Read {@link io.braid.broker.shard.ShardHost} first. It surrounds the core with the log and with a class each for waiting
 * acknowledgements, reads and their interested fetchers, asking followers, deletions and more.
 * {@link io.braid.broker.shard.ShardThread} owns a set of hosts, {@link io.braid.broker.shard.OpenShards} has all of them, and
 * {@link io.braid.broker.shard.AssignedShards} applies the cluster image to them. {@link io.braid.broker.shard.Shards} is the door for
 * request handlers, {@link io.braid.broker.shard.ShardReplication} the one for the network shell of replication.
 */
package io.braid.broker.shard;
