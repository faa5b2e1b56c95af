package io.braid.image.placement;

import java.util.List;

/**
 * A shard: the unit of replication, leadership, storage and failover. Immutable.
 *
 * <p>During a move, {@code replicas} holds the target brokers in order, followed by those being removed. They are
 * removed once all added replicas are in sync, as in a Kafka reassignment (KIP-455).
 *
 * @param id see {@link #id(int, int)}
 * @param replicas the broker ids, preferred leader first
 * @param isr the in-sync replicas; empty only if the last one returned without proof that it kept its log
 * @param leader a broker id, or {@link #NO_LEADER}
 * @param leaderEpoch increases with every leader change and every new incarnation of the leader
 * @param version increases with every change to the shard; an ISR change must specify the current version
 * @param lastKnownLeader the most recent leader, or {@link #NO_LEADER}; the first choice in an unclean election
 * @param adding the replicas that the current move adds, whether or not they are in sync yet
 * @param removing the replicas that are removed when the move completes
 */
public record ShardImage(
        int id,
        List<Integer> replicas,
        List<Integer> isr,
        int leader,
        int leaderEpoch,
        int version,
        int lastKnownLeader,
        List<Integer> adding,
        List<Integer> removing) {
    public static final int NO_LEADER = -1;
    /** The maximum number of shards in a pool. */
    public static final int MAX_PER_POOL = 1 << 16;
    /** The maximum number of pools in a cluster. */
    public static final int MAX_POOLS = 1 << 15;

    public ShardImage {
        replicas = List.copyOf(replicas);
        isr = List.copyOf(isr);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
    }

    /** Creates a shard that is not moving. */
    public ShardImage(
            int id,
            List<Integer> replicas,
            List<Integer> isr,
            int leader,
            int leaderEpoch,
            int version,
            int lastKnownLeader) {
        this(id, replicas, isr, leader, leaderEpoch, version, lastKnownLeader, List.of(), List.of());
    }

    /** Returns the shard id, {@code poolId * 65536 + index}, which a placement can compute without a lookup. */
    public static int id(int poolId, int index) {
        return poolId << 16 | index;
    }

    public static int poolId(int shardId) {
        return shardId >>> 16;
    }

    /** Returns a shard's index within its pool. */
    public static int index(int shardId) {
        return shardId & (MAX_PER_POOL - 1);
    }

    public int poolId() {
        return poolId(id);
    }

    /** Returns whether a move is in progress. */
    public boolean moving() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** Returns the replicas after any move completes, in order. */
    public List<Integer> target() {
        return without(replicas, removing);
    }

    /** Returns the replicas from before the current move, or all replicas if the shard is not moving. */
    public List<Integer> settledReplicas() {
        return without(replicas, adding);
    }

    /** Returns the shard after an election or ISR change. The leader epoch increases if the leader changes. */
    public ShardImage with(List<Integer> newIsr, int newLeader) {
        return with(newIsr, newLeader, newLeader == leader ? leaderEpoch : leaderEpoch + 1);
    }

    public ShardImage with(List<Integer> newIsr, int newLeader, int newLeaderEpoch) {
        int last = newLeader != NO_LEADER ? newLeader : leader != NO_LEADER ? leader : lastKnownLeader;
        return new ShardImage(id, replicas, newIsr, newLeader, newLeaderEpoch, version + 1, last, adding, removing);
    }

    /** Returns the shard with additional replicas, which must catch up before they join the ISR. */
    public ShardImage withReplicas(List<Integer> newReplicas) {
        return withReplicas(newReplicas, List.of(), List.of());
    }

    /** Returns the next version of the shard, with different replicas. */
    public ShardImage withReplicas(List<Integer> newReplicas, List<Integer> nowAdding, List<Integer> nowRemoving) {
        List<Integer> inSync = isr.stream().filter(newReplicas::contains).toList();
        return new ShardImage(
                id, newReplicas, inSync, leader, leaderEpoch, version + 1, lastKnownLeader, nowAdding, nowRemoving);
    }

    /** Completes the move, keeping only the target replicas. The version does not change. */
    public ShardImage moved() {
        List<Integer> left = target();
        List<Integer> inSync = isr.stream().filter(left::contains).toList();
        return new ShardImage(id, left, inSync, leader, leaderEpoch, version, lastKnownLeader, List.of(), List.of());
    }

    /** Sets the last known leader. The version does not change. */
    public ShardImage withLastKnown(int brokerId) {
        return new ShardImage(id, replicas, isr, leader, leaderEpoch, version, brokerId, adding, removing);
    }

    private static List<Integer> without(List<Integer> from, List<Integer> those) {
        return those.isEmpty()
                ? from
                : from.stream().filter(id -> !those.contains(id)).toList();
    }
}
