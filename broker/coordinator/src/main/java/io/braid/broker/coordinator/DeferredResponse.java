package io.braid.broker.coordinator;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * A response and its destination, held until the records that it depends on are committed. Immutable.
 *
 * @param isEarly whether it depends only on records that are already committed
 */
public record DeferredResponse<R>(Reply<R> reply, R response, Errors error, boolean isEarly) {
    public DeferredResponse {
        Objects.requireNonNull(reply);
    }

    public static <R> DeferredResponse<R> of(Reply<R> to, R response) {
        return new DeferredResponse<>(to, Objects.requireNonNull(response), Errors.NONE, false);
    }

    static <R> DeferredResponse<R> early(Reply<R> to, R response) {
        return new DeferredResponse<>(to, Objects.requireNonNull(response), Errors.NONE, true);
    }

    public static <R> DeferredResponse<R> failure(Reply<R> to, Errors error) {
        return new DeferredResponse<>(to, null, error, false);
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
