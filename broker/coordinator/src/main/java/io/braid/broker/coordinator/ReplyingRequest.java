package io.braid.broker.coordinator;

import org.apache.kafka.common.protocol.Errors;

/**
 * A request whose sender waits for a response.
 *
 * @param <R> the response type
 */
public interface ReplyingRequest<R> extends CoordinatorRequest {
    Reply<R> reply();

    @Override
    default void reject(Errors error) {
        reply().fail(error);
    }
}
