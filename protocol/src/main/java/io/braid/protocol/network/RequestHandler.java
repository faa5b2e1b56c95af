package io.braid.protocol.network;

/** Handles decoded requests. */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Handles one request. The handler must complete it exactly once, immediately or later, on any thread.
     *
     * <p>Called on the connection's event loop, and must not block. The requests of a connection arrive in the order in
     * which they were sent. An exception closes the connection unless the request has already completed.
     */
    void handle(RequestContext request);
}
