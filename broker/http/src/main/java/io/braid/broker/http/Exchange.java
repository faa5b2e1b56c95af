package io.braid.broker.http;

import java.io.ByteArrayInputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** A request whose headers have arrived, and the means to read its body and to respond. Thread-safe. */
public interface Exchange {
    Request request();

    /** Marks the request as authenticated and within its user's limits, which exempts its connection from eviction. */
    void admit();

    /** Returns the estimated heap of the connection and the request's headers. */
    default int connectionBytes() {
        return 0;
    }

    /**
     * Reads the body; call it at most once. The node buffers nothing before this call, and discards a body that nobody requests.
     *
     * @param reserve receives the size of each allocation in advance; an exception that it throws fails the future
     * @return completes on the event loop
     */
    CompletableFuture<ByteArrayInputStream> body(IntConsumer reserve);

    /**
     * Sends the response. Only the first response to a request is sent.
     *
     * @param sent runs when the response is written or the client has disconnected; for events, when the stream starts
     */
    void respond(Response response, Runnable sent);

    /** Runs an action when the connection closes. Intended for event streams, which end with their connection. */
    void onClose(Runnable action);

    /**
     * Runs an action if the client disconnects before the response is written. Call it at most once, after reading the
     * body and before responding.
     */
    void onAbandoned(Runnable action);

    default void respond(Response response) {
        respond(response, () -> {});
    }
}
