package io.braid.broker.http;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Handles HTTP requests. */
@FunctionalInterface
public interface HttpService {
    /** Handles a request and responds now or later. Called on the connection's event loop, so it must not block. */
    void handle(Exchange exchange);

    /** Returns the headers that every response to a request gets, unless the response sets them itself. */
    default Map<String, String> commonHeaders(Request request) {
        return Map.of();
    }

    /** Returns the headers of the response to a request whose own headers cannot be parsed. */
    default Map<String, String> commonHeaders() {
        return Map.of();
    }

    /** Returns whether a request has the login of a user with ALTER on the cluster, who could grant itself any other right. */
    default CompletableFuture<Boolean> isFromAdministrator(Request request) {
        return CompletableFuture.completedFuture(false);
    }
}
