package io.braid.controller;

import io.braid.image.placement.Location;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** A change to the location of one partition. See {@link io.braid.image.placement.Relocation}. */
public record MoveStep(Uuid topicId, int partition, Action action) {

    /** Returns whether the step requests a move, rather than advancing or cancelling one. */
    public boolean isRequest() {
        return action instanceof ToShard || action instanceof ToReplicas || action instanceof ToReplicationFactor;
    }

    public sealed interface Action {}

    /** Requests a move to a shard, in place of any other move. */
    public record ToShard(int shardId, boolean automatic) implements Action {}

    /** Requests a move to a shard that has exactly these replicas, which is created if necessary. */
    public record ToReplicas(List<Integer> replicas) implements Action {
        public ToReplicas {
            replicas = List.copyOf(replicas);
        }
    }

    /** Requests a move to a shared pool with this replication factor, unless the partition already has that factor. */
    public record ToReplicationFactor(int factor) implements Action {}

    public record Cancel() implements Action {}

    /**
     * Starts an attempt. The source's leader sends it.
     *
     * @param replaced the current target of the move, so that a repeated step changes nothing
     */
    public record Begin(Location source, int sourceEpoch, Location replaced) implements Action {}

    /** Completes a move, if the attempt and the leader epochs of both shards are still current. */
    public record Switch(Location target, int targetEpoch, long endOffset) implements Action {}

    /** Gives up the leftovers that views read, if no view covers the topic. */
    public record ForgetViews() implements Action {}

    /** Forgets a leftover whose records its leader has deleted. */
    public record Release(Location leftover) implements Action {}
}
