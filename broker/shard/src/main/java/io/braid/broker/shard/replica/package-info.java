/**
 * What decides about a shard on one broker. Read {@link io.braid.broker.shard.replica.ShardReplica} first: it checks, sequences,
 * replicates and commits. Its parts are the staging of batches, the state of a leader with its followers' progress and its in-sync
 * set, the answers to followers, the state of a follower, and what is known to be committed.
 *
 * <p>No clock, thread, socket, file or random source is known here, which a test guards: time comes in as a parameter, and a log
 * is no more than {@link io.braid.broker.shard.replica.ShardStore}. So the same code runs on a broker, in tests and in the
 * simulation. Everything mutable is owned by the shard's thread.
 */
package io.braid.broker.shard.replica;
