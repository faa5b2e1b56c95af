/**
 * The decision logic for a shard on one broker. Start with {@link io.braid.broker.shard.replica.ShardReplica}, which
 * validates, sequences, replicates and commits. Its components are the staging of batches, the leader state with
 * follower progress and the ISR, the responses to followers, the follower state, and the commit state.
 *
 * <p>This package uses no clock, thread, socket, file or random source, which a test enforces. Time is a parameter, and
 * the log is accessed only through {@link io.braid.broker.shard.replica.ShardStore}. The same code therefore runs on a
 * broker, in tests and in the simulation. All mutable state is owned by the shard thread.
 */
package io.braid.broker.shard.replica;
