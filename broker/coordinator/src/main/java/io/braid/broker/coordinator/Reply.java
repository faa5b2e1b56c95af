package io.braid.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The destination of one request's response. A core holds it while the client waits, but never calls it. The core
 * returns it with the response, and the runtime calls exactly one of its methods, once, after the records that the
 * response depends on are committed.
 *
 * @param <R> the response type
 */
public interface Reply<R> {
    void send(R response);

    /** Fails the entire request with {@code error}. */
    void fail(Errors error);

    /** Creates a reply from its two methods. */
    static <R> Reply<R> of(Consumer<R> onResponse, Consumer<Errors> onFailure) {
        return new Reply<>() {
            @Override
            public void send(R response) {
                onResponse.accept(response);
            }

            @Override
            public void fail(Errors error) {
                onFailure.accept(error);
            }
        };
    }

    /** Creates a reply that completes a future. A failure completes it with the error's exception. */
    static <R> Reply<R> completing(CompletableFuture<R> future) {
        return new Reply<>() { // one object for each request, instead of three with of()
            @Override
            public void send(R response) {
                future.complete(response);
            }

            @Override
            public void fail(Errors error) {
                future.completeExceptionally(error.exception());
            }
        };
    }
}
