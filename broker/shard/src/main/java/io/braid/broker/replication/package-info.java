/**
 * Replication of shards from leaders to followers: the network layer around the replica cores in
 * {@code io.braid.broker.shard}.
 *
 * <p>Followers pull. A follower has one {@link io.braid.broker.replication.LeaderLink} per leader with two lanes
 * ({@link io.braid.broker.replication.FetchLane}), each of which is a connection with a few requests in flight. On the
 * leader, a {@link io.braid.broker.replication.LeaderSession} parks requests until a shard has updates. Each side of a
 * connection is owned by its event loop, and all log access runs on shard threads. Start with {@code LeaderSession},
 * then read {@code FetchLane}.
 *
 * <p>Shards with a separate throttle use a second {@code CATCHING_UP} connection. If a request's identity disagrees
 * with the leader's metadata, the leader waits up to a second for an update, then returns INCONSISTENT_CLUSTER_ID,
 * NOT_LEADER_OR_FOLLOWER or STALE_BROKER_EPOCH.
 *
 * <p>The leader holds up to two requests. It responds to the oldest when a shard has entries, an error or a divergence,
 * 5 ms after only the commit LSN advanced, when the wait expires, or when a third request arrives. After an error or
 * divergence, it omits the shard until the next attempt. The follower copies a snapshot after OFFSET_OUT_OF_RANGE, and
 * retries leadership and storage errors after 100 ms. A broker that sees a newer metadata version, and does not receive
 * it from its controller within 300 ms, switches to the next controller.
 */
package io.braid.broker.replication;
