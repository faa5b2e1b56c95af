package io.braid.broker.handler;

import io.braid.protocol.network.RequestContext;

/**
 * Handles the requests of one Kafka API.
 *
 * <p>Implementations keep no per-request state and are thread-safe.
 */
@FunctionalInterface
public interface ApiHandler {

    /**
     * Handles one request by calling exactly one of {@link RequestContext#reply}, {@link RequestContext#replyNothing}
     * and {@link RequestContext#close}, now or later, on any thread.
     *
     * <p>Called on the connection's event loop with a version that the {@link HandlerTable} lists. Must not block or
     * compute for more than about a millisecond. Report protocol errors as Kafka error codes in the response. An
     * exception is treated as a bug: it is logged and the connection is closed.
     */
    void handle(RequestContext request);
}
