package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.log.config.Durability;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;

/** The services of a broker that moves need. Thread-safe and non-blocking. Every future completes, on any thread. */
public interface MoveEnvironment {
    /** Returns the broker's latest image. */
    ClusterImage image();

    MoveWork work();

    CarriedState carried();

    /** Submits a step to the controllers. Only the image reports its outcome. */
    CompletableFuture<?> submit(MoveStep step);

    /** Records that a shard has committed and fsynced a copy below an LSN, so that backups notice if its log loses the copy. */
    default CompletableFuture<Void> markArrival(int shardId, int leaderEpoch, long lsn) {
        return CompletableFuture.completedFuture(null);
    }

    /** Sends a request to the leader of its shard, which may be this broker. */
    CompletableFuture<MoveResponse> send(MoveRequest request);

    /** Returns a topic's conditions for a write with acks=all. */
    Durability durability(Uuid topicId);

    /**
     * Reserves memory and bandwidth for one chunk, or returns empty if the move must wait.
     *
     * @param urgent whether writers are waiting, in which case no limit applies
     */
    Optional<Allowance> reserve(Uuid topicId, int partition, boolean urgent);

    /** The permission to copy one chunk. The move passes the size that it has read to {@code release}, exactly once. */
    record Allowance(int maxBytes, IntConsumer release) {}
}
