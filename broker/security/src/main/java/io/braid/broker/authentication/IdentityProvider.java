package io.braid.broker.authentication;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SaslKeys;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.security.Key;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtContext;

/** Verifies the tokens of an OAuth server for an HTTP listener, with the settings and checks of OAUTHBEARER. Thread-safe. */
public final class IdentityProvider implements AutoCloseable {
    /** The claim that limits a token to some topics, keys and operations. Only HTTP can enforce it. */
    public static final String SCOPE_CLAIM = "braid";

    static final int MAX_QUEUED = 4096;

    private final TokenValidator validator;
    private final ExecutorService thread;
    private volatile Set<Key> keys = Set.of();

    /**
     * A token with a valid signature, issuer and audience.
     *
     * @param signerIsCurrent becomes false when the provider withdraws the signing key; never blocks
     */
    public record Verified(String user, Map<String, Object> claims, BooleanSupplier signerIsCurrent) {}

    /**
     * Starts without waiting for the JWKS server.
     *
     * @throws IOException with a one-line message if a setting is invalid
     */
    public IdentityProvider(NodeRuntime runtime, ListenerConfig config) throws IOException {
        this.validator = new TokenValidator(runtime, config, Map.of());
        this.thread = runtime.pool("braid-token-checks", 1, 30, new ArrayBlockingQueue<>(MAX_QUEUED));
    }

    /**
     * Checks a token on another thread. The result fails with a {@link SaslAuthenticationException} if the token is invalid,
     * and with a {@code RejectedExecutionException} if too many checks are waiting.
     */
    public CompletableFuture<Verified> verify(String token) {
        return CompletableFuture.completedFuture(token).thenComposeAsync(given -> check(given, false), thread);
    }

    /** The provider may have rotated its keys, so each token may wait for one refresh. */
    private CompletableFuture<Verified> check(String token, boolean refreshed) {
        try {
            SaslLimits.checkToken(token);
            JwtContext verified = validator.verify(token);
            Key signer = verified.getJoseObjects().get(0).getKey();
            if (!keys.contains(signer)) {
                reloadKeys();
            }
            return CompletableFuture.completedFuture(new Verified(
                    validator.userOf(verified.getJwtClaims()),
                    verified.getJwtClaims().getClaimsMap(),
                    () -> keys.contains(signer)));
        } catch (InvalidJwtException e) {
            boolean unknownKey = TokenValidator.hasUnknownKey(e);
            Optional<CompletableFuture<Void>> refresh =
                    unknownKey && !refreshed ? validator.refreshKeys() : Optional.empty();
            if (refresh.isPresent()) {
                return refresh.get().thenComposeAsync(done -> check(token, true), thread);
            }
            if (unknownKey && !validator.hasKeys()) {
                throw new BrokerNotAvailableException(
                        "the broker has no signing keys from " + SaslKeys.JWKS_URL.name() + "; try again later");
            }
            throw new SaslAuthenticationException(TokenValidator.reason(e, token));
        } catch (MalformedClaimException e) {
            throw new SaslAuthenticationException(e.getMessage());
        }
    }

    /** Notices withdrawn keys. Call it regularly; it may read a file. */
    public synchronized void reloadKeys() {
        keys = validator.keys();
    }

    @Override
    public void close() {
        thread.shutdown();
        validator.close();
    }
}
