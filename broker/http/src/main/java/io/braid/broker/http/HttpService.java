package io.braid.broker.http;

/** Handles HTTP requests. */
@FunctionalInterface
public interface HttpService {
    /** Handles a request and responds now or later. Called on the connection's event loop, so it must not block. */
    void handle(Exchange exchange);
}
