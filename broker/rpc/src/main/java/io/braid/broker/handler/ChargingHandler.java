package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A handler whose response can be far larger than both the request and the state that it describes. It charges the
 * response's heap to a {@link ResponseMemory} while building it. Its descriptor's limit must not be BOUNDED.
 */
public interface ChargingHandler<Q extends ApiMessage, R extends ApiMessage> extends RespondingHandler<Q, R> {

    /**
     * Like {@link RespondingHandler#respond(Caller, short, ApiMessage)}. A failed charge must fail the future or be
     * thrown.
     */
    CompletableFuture<R> respond(Caller caller, short version, Q request, ResponseMemory memory);

    @Override
    default CompletableFuture<R> respond(Caller caller, short version, Q request) {
        return respond(caller, version, request, ResponseMemory.unlimited());
    }

    @Override
    default CompletableFuture<R> respondTo(RequestContext context, Q request) {
        return respond(Caller.of(context), context.apiVersion(), request, ResponseMemory.of(context));
    }
}
