package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/** A handler that computes its response without waiting for another thread or node. */
public interface ImmediateHandler<Q extends ApiMessage, R extends ApiMessage> extends RespondingHandler<Q, R> {
    /** Returns the response to {@code request}. If this method throws, {@link #failure} builds the response. */
    R respondNow(Caller caller, short version, Q request);

    @Override
    default CompletableFuture<R> respond(Caller caller, short version, Q request) {
        return CompletableFuture.completedFuture(respondNow(caller, version, request));
    }
}
