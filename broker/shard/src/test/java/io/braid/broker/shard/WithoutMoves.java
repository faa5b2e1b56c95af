package io.braid.broker.shard;

import io.braid.broker.move.CarriedState;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.move.MoveWork;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.log.config.Durability;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** The environment of shards whose partitions never move. */
public record WithoutMoves(ClusterImage image, MoveWork work, CarriedState carried) implements MoveEnvironment {
    WithoutMoves() {
        this(ClusterImage.EMPTY, new MoveWork(), null);
    }

    @Override
    public CompletableFuture<?> submit(MoveStep step) {
        throw new AssertionError(step);
    }

    @Override
    public CompletableFuture<MoveResponse> send(MoveRequest request) {
        throw new AssertionError(request);
    }

    @Override
    public Durability durability(Uuid topicId) {
        return Durability.replicated(1);
    }

    @Override
    public Optional<Allowance> reserve(Uuid topicId, int partition, boolean urgent) {
        return Optional.empty();
    }
}
