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
 *
 * <p>When an idempotent producer retries a batch other than its last, the broker searches the partition's newest 100
 * batches for it. If the batch is older, compacted or deleted, the broker acknowledges it without an offset, unless the
 * search passed five later batches of that producer. This assumes that a producer retries its batches in order. If the
 * leader rejected a producer's first batch with a retriable error, later batches get OUT_OF_ORDER_SEQUENCE_NUMBER until
 * the producer has retried it.
 *
 * <p>Limitations: A shard thread occasionally reads partition state from disk itself, such as for a partition with
 * aborted transactions. A new leader checks 2,000 topics per second in each shard for deletions that its predecessor
 * missed. Their data stays on disk until then. A partition's aborted transactions are loaded as a whole, including
 * those of archived records. They count toward the state budget while the partition is cached.
 */
package io.braid.broker.shard;
