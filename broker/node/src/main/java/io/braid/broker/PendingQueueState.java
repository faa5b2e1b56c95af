package io.braid.broker;

import io.braid.broker.move.CarriedState;
import io.braid.image.Location;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Carries no state. */
final class PendingQueueState implements CarriedState {
    @Override
    public CompletableFuture<byte[]> suspend(Uuid topicId, Location source) {
        return CompletableFuture.completedFuture(new byte[0]);
    }

    @Override
    public void resume(Uuid topicId, Location source) {}

    @Override
    public CompletableFuture<Void> replace(Uuid topicId, Location copy, byte[] state) {
        return CompletableFuture.completedFuture(null);
    }
}
