package io.braid.broker.coordinator;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** A response and its destination, held until the records that it depends on are committed. Immutable. */
public record DeferredResponse<R>(Reply<R> reply, R response, Errors error) {
    public DeferredResponse {
        Objects.requireNonNull(reply);
    }

    public static <R> DeferredResponse<R> of(Reply<R> to, R response) {
        return new DeferredResponse<>(to, Objects.requireNonNull(response), Errors.NONE);
    }

    public static <R> DeferredResponse<R> failure(Reply<R> to, Errors error) {
        return new DeferredResponse<>(to, null, error);
    }

    /** Sends the response. Call this only after the records that it depends on are committed. */
    public void send() {
        if (error == Errors.NONE) {
            reply.send(response);
        } else {
            reply.fail(error);
        }
    }

    /** Sends the error {@code reason} instead, because the records that the response depends on were not committed. */
    public void fail(Errors reason) {
        reply.fail(reason);
    }
}
