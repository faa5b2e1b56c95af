package io.braid.broker.authentication;

import java.util.concurrent.CompletableFuture;

/** Signals that a token must be checked again after the signing keys have been refreshed. */
final class KeysPendingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient CompletableFuture<Void> refreshed;

    KeysPendingException(CompletableFuture<Void> refreshed) {
        super("waiting for signing keys", null, false, false);
        this.refreshed = refreshed;
    }

    CompletableFuture<Void> refreshed() {
        return refreshed;
    }
}
