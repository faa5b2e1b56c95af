package io.braid.broker.authentication;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwk.JsonWebKey;

/** The keys that verify OAUTHBEARER tokens. Thread-safe. */
interface SigningKeys extends AutoCloseable {

    /** Returns the current keys, or none if they are unavailable. Never waits for the network. */
    List<JsonWebKey> current();

    /** Requests newer keys. The future completes after the attempt; empty if {@link #current} is always up to date. */
    default Optional<CompletableFuture<Void>> refresh() {
        return Optional.empty();
    }

    @Override
    default void close() {}
}
