package io.braid.controller;

import io.braid.controller.Command.ShardMove;
import io.braid.controller.CommandResult.Item;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides shard moves. A move first adds the new replicas to the old ones. They catch up, and the leader adds them to
 * the ISR. The ISR change that adds the last of them completes the move: the same record removes the old replicas and,
 * if one of them was the leader, elects another. The number of in-sync copies therefore never drops, and a move needs
 * only the metadata to resume.
 */
final class MoveDecisions {
    private final ClusterImage image;
    private final Elections elections;

    private MoveDecisions(ClusterImage image) {
        this.image = image;
        this.elections = Elections.of(image);
    }

    static Decision move(Command.MoveShards command, ClusterImage image) {
        MoveDecisions decisions = new MoveDecisions(image);
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<Integer> seen = new HashSet<>();
        for (ShardMove move : command.moves()) {
            items.add(
                    seen.add(move.shardId())
                            ? decisions.move(move, records)
                            : Item.ofShard(
                                    move.shardId(),
                                    Errors.INVALID_REQUEST,
                                    "the request names the shard more than once"));
        }
        return new Decision(records, CommandResult.of(items));
    }

    private Item move(ShardMove move, List<MetadataRecord> records) {
        Optional<ShardImage> found = image.shard(move.shardId());
        if (found.isEmpty()) {
            return Item.ofShard(
                    move.shardId(), Errors.UNKNOWN_TOPIC_OR_PARTITION, "shard " + move.shardId() + " does not exist");
        }
        ShardImage shard = found.get();
        String problem = problem(shard, move.replicas());
        if (!problem.isEmpty()) {
            return Item.ofShard(
                    move.shardId(), Errors.INVALID_REPLICA_ASSIGNMENT, "shard " + shard.id() + ": " + problem);
        }
        if (!shard.target().equals(move.replicas())) {
            ShardImage moving = towards(shard, move.replicas());
            Elections.Elected next = moving.isr().contains(moving.leader())
                    ? new Elections.Elected(moving.leader(), moving.isr())
                    : elections.elect(moving, moving.isr());
            if (next.isr().isEmpty() || (!next.found() && shard.leader() != ShardImage.NO_LEADER)) {
                return Item.ofShard(
                        move.shardId(),
                        Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        "shard " + shard.id() + " would have no running in-sync replica");
            }
            records.add(new ShardChanged(completeIfReady(ledBy(shard, moving, next), elections)));
        }
        return Item.ofShard(shard.id(), Errors.NONE, "");
    }

    /** Returns why the target replicas are invalid for the shard, or "" if they are valid. */
    private String problem(ShardImage shard, List<Integer> target) {
        int factor =
                image.pool(shard.poolId()).map(PoolImage::replicationFactor).orElse(target.size());
        if (target.size() != factor) {
            return "pool " + shard.poolId() + " has replication factor " + factor + ", not " + target.size();
        }
        if (new HashSet<>(target).size() < target.size()) {
            return "a broker appears twice in " + target;
        }
        List<Integer> had = shard.settledReplicas();
        for (int id : target) {
            Optional<BrokerImage> broker = image.broker(id);
            if (broker.isEmpty()) {
                return "broker " + id + " is not registered";
            }
            if (!had.contains(id) && !broker.get().acceptsReplicas()) {
                return "broker " + id + " is " + (broker.get().cordoned() ? "cordoned" : "not running");
            }
        }
        return "";
    }

    /**
     * Returns the next version of a shard that is moving to the target replicas. Drops replicas that an earlier move
     * added and the target omits, even the leader, in which case the caller must elect another.
     */
    static ShardImage towards(ShardImage shard, List<Integer> target) {
        List<Integer> had = shard.settledReplicas();
        List<Integer> adding = target.stream().filter(id -> !had.contains(id)).toList();
        List<Integer> removing = had.stream().filter(id -> !target.contains(id)).toList();
        List<Integer> replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        return shard.withReplicas(replicas, adding, removing);
    }

    /** Starts a move of a shard whose leader is a settled replica, and completes it if no replica must catch up. */
    static ShardImage keepingLeader(ShardImage shard, List<Integer> target, ClusterImage image) {
        ShardImage moving = towards(shard, target);
        return completeIfReady(
                ledBy(shard, moving, new Elections.Elected(moving.leader(), moving.isr())), Elections.of(image));
    }

    /** Returns whether the shard is moving and all replicas being added are in sync. */
    static boolean canComplete(ShardImage shard) {
        return shard.moving() && shard.isr().containsAll(shard.adding());
    }

    /**
     * Completes the shard's move without changing its version, provided that the new replicas are in sync and a leader
     * remains. Otherwise returns the shard unchanged.
     */
    static ShardImage completeIfReady(ShardImage shard, Elections elections) {
        if (!canComplete(shard)) {
            return shard;
        }
        ShardImage moved = shard.moved();
        Elections.Elected next = moved.isr().contains(moved.leader())
                ? new Elections.Elected(moved.leader(), moved.isr())
                : elections.electCleanly(moved, moved.isr());
        return next.found() ? ledBy(shard, moved, next) : shard;
    }

    /**
     * Applies an election result. The leader epoch increases if the leader changes, and also if a replica was removed.
     * The removed broker deletes its log, so a fetch that it still has in flight must be ignored if it is added again.
     */
    private static ShardImage ledBy(ShardImage before, ShardImage now, Elections.Elected next) {
        boolean sameEpoch = next.leader() == before.leader() && now.replicas().containsAll(before.replicas());
        return new ShardImage(
                now.id(),
                now.replicas(),
                next.isr(),
                next.leader(),
                sameEpoch ? now.leaderEpoch() : before.leaderEpoch() + 1,
                now.version(),
                next.found() ? next.leader() : now.lastKnownLeader(),
                now.adding(),
                now.removing());
    }
}
