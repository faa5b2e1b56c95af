package io.braid.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** A reply that completes a future. A failure completes it with the error's exception. */
public final class FutureReply<R> implements Reply<R> {
    private final CompletableFuture<R> future = new CompletableFuture<>();

    public CompletableFuture<R> future() {
        return future;
    }

    @Override
    public void send(R response) {
        future.complete(response);
    }

    @Override
    public void fail(Errors error) {
        future.completeExceptionally(error.exception());
    }
}
