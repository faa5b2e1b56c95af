/**
 * Replication of shards from leaders to followers: the network layer around the replica cores in
 * {@code io.braid.broker.shard}.
 *
 * <p>Followers pull. A follower has one {@link io.braid.broker.replication.LeaderLink} per leader with two lanes
 * ({@link io.braid.broker.replication.FetchLane}), each of which is a connection with a few requests in flight. On the
 * leader, a {@link io.braid.broker.replication.LeaderSession} parks requests until a shard has updates. Each side of a
 * connection is owned by its event loop, and all log access runs on shard threads. Start with {@code LeaderSession},
 * then read {@code FetchLane}.
 */
package io.braid.broker.replication;
