package io.braid.broker.move;

import io.braid.image.placement.Location;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * State about a partition that a shard stores outside of the partition, and that moves with it. The methods are called on
 * the thread of the location's shard, and their futures may complete on any thread. A failed call is repeated.
 */
public interface CarriedState {
    /**
     * Stops all changes to the state until {@link #resume}, and returns the state once it is committed.
     *
     * @return the serialized state, which is empty if there is none
     */
    CompletableFuture<byte[]> suspend(Uuid topicId, Location source);

    /** Ends a suspension. The latest metadata shows whether the partition has moved. */
    void resume(Uuid topicId, Location source);

    /**
     * Replaces the state of a copy that clients do not use, and completes once that is committed. The state stays
     * inactive until the copy is the partition's home.
     *
     * @param state a result of {@link #suspend}, or an empty array to delete the state
     */
    CompletableFuture<Void> replace(Uuid topicId, Location copy, byte[] state);
}
