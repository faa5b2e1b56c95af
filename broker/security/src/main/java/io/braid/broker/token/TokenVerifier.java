package io.braid.broker.token;

import io.braid.broker.access.Identity;
import io.braid.broker.authentication.IdentityProvider;
import io.braid.protocol.Principal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;
import org.jose4j.json.JsonUtil;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * Verifies tokens, which are JWTs (RFC 7519), and caches the recent ones. An application signs them with HS256 and an {@link IssuerKey}.
 * Any other algorithm belongs to the {@link IdentityProvider}. Thread-safe; never blocks.
 */
public final class TokenVerifier {
    /** The limit for a token, which must also fit into a URL. */
    public static final int MAX_TOKEN_CHARS = 6000;

    private static final int MAX_CACHED_CHARS = 1 << 20;

    /** The time by which the issuer's clock may be ahead. Expiry has no such tolerance. */
    private static final long CLOCK_SKEW_MS = 60_000;

    /** An expiry beyond the year 5000 was given in milliseconds, and would never end the token. */
    private static final double MAX_SECONDS = 1e11;

    private static final Pattern COMPACT = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]*+");

    private static final List<String> REGISTERED_CLAIMS = List.of("exp", "nbf", "sub", "iat", "iss", "jti");

    private record Issuer(IssuerKey key, Principal user, BooleanSupplier exists) {}

    private final LongSupplier wallMs;
    private final Function<String, BooleanSupplier> users;
    private final Optional<IdentityProvider> provider;
    private final Map<String, ApplicationToken> cache = new ConcurrentHashMap<>();
    private final AtomicInteger cachedChars = new AtomicInteger();
    private volatile Map<String, Issuer> issuers = Map.of();

    /**
     * Creates a verifier without keys.
     *
     * @param users returns the condition that a user exists
     */
    public TokenVerifier(
            LongSupplier wallMs, Function<String, BooleanSupplier> users, Optional<IdentityProvider> provider) {
        this.provider = provider;
        this.wallMs = wallMs;
        this.users = users;
    }

    /** Replaces the keys, which revokes the tokens of every key that is missing or has changed. */
    public void use(Collection<IssuerKey> keys) {
        // The first signature loads the library's algorithms, which is too slow for an event loop.
        keys.stream().findFirst().ifPresent(key -> key.sign(Map.of()));
        issuers = keys.stream()
                .collect(Collectors.toMap(
                        IssuerKey::id,
                        key -> new Issuer(
                                key, new Principal(Principal.ANONYMOUS.type(), key.user()), users.apply(key.user()))));
    }

    /** Returns the keys whose issuer does not exist, sorted by id. Their tokens are rejected. */
    List<IssuerKey> keysWithoutIssuer() {
        return issuers.values().stream()
                .filter(issuer -> !issuer.exists().getAsBoolean())
                .map(Issuer::key)
                .sorted(Comparator.comparing(IssuerKey::id))
                .toList();
    }

    /**
     * Returns a token that is valid now. Only the first use of a provider's token completes later, on another thread.
     *
     * @throws InvalidTokenException if the token is invalid; the result can fail with it too
     */
    public CompletableFuture<ApplicationToken> verify(String encoded) {
        ApplicationToken cached = cache.get(encoded);
        if (cached != null && cached.issuer().valid().getAsBoolean()) {
            return CompletableFuture.completedFuture(cached);
        }
        return decode(encoded).thenApply(token -> {
            if (cachedChars.addAndGet(encoded.length()) > MAX_CACHED_CHARS) {
                cachedChars.set(encoded.length());
                cache.clear();
            }
            cache.put(encoded, token);
            return token;
        });
    }

    private CompletableFuture<ApplicationToken> decode(String encoded) {
        require(
                encoded.length() <= MAX_TOKEN_CHARS,
                "the token exceeds " + MAX_TOKEN_CHARS + " characters; use a prefix instead of many topics");
        require(
                COMPACT.matcher(encoded).matches(),
                "the token is not a JWT, which has three Base64url parts with dots between them");
        try {
            JsonWebSignature token = new JsonWebSignature();
            token.setCompactSerialization(encoded);
            if (!AlgorithmIdentifiers.HMAC_SHA256.equals(token.getObjectHeader("alg"))) {
                require(
                        provider.isPresent(),
                        "the token's algorithm is not supported; sign it with HS256, or configure an identity provider");
                return provider.get().verify(encoded).handle(this::accept);
            }
            require(
                    token.getObjectHeader("kid") instanceof String,
                    "the token names no key; put the key id in its header as kid");
            Issuer issuer = issuers.get(token.getKeyIdHeaderValue());
            require(issuer != null, "the token's key is unknown or was revoked; request a new token");
            token.setKey(issuer.key().hmacKey());
            require(token.verifySignature(), "the token's signature does not match its key");
            return CompletableFuture.completedFuture(
                    accept(issuer, JsonUtil.parseJson(token.getPayload()), token.getEncodedPayload()));
        } catch (InvalidTokenException e) {
            throw e;
        } catch (JoseException
                | RuntimeException
                | StackOverflowError e) { // the library's messages can quote the token
            throw new InvalidTokenException(
                    "the token's header or claims are malformed; each must be a JSON object without repeated names or critical extensions");
        }
    }

    private ApplicationToken accept(IdentityProvider.Verified token, Throwable failure) {
        if (failure != null) {
            throw failure.getCause() instanceof SaslAuthenticationException invalid
                    ? new InvalidTokenException("the token is not valid for this listener: " + invalid.getMessage())
                    : new CompletionException(Errors.maybeUnwrapException(failure));
        }
        Object limits = token.claims().get(IdentityProvider.SCOPE_CLAIM);
        require(
                limits instanceof Map || !token.claims().containsKey(IdentityProvider.SCOPE_CLAIM),
                "the token's claim " + IdentityProvider.SCOPE_CLAIM + " must be a JSON object");
        // A provider may use groups for its own purposes.
        for (String name : List.of("operations", "topics", "prefix", "keys", "keyPrefix")) {
            require(
                    !token.claims().containsKey(name),
                    "the token's claim " + name + " would not limit it; move it into the claim "
                            + IdentityProvider.SCOPE_CLAIM);
        }
        long expiryMs = expiryMs(token.claims());
        return new ApplicationToken(
                new Identity(
                        new Principal(Principal.ANONYMOUS.type(), token.user()),
                        () -> wallMs.getAsLong() < expiryMs
                                && token.signerIsCurrent().getAsBoolean()),
                new Principal(
                        "Subject", TokenScope.string(token.claims(), "sub").orElse(token.user())),
                Optional.ofNullable((Map<?, ?>) limits).map(claims -> TokenScope.of(claims, List.of())),
                TokenScope.string(token.claims(), "sub"));
    }

    private long expiryMs(Map<String, ?> claims) {
        long expiryMs = timeMs(claims, "exp");
        if (wallMs.getAsLong() >= expiryMs) {
            throw new InvalidTokenException(
                    "the token expired at " + Instant.ofEpochMilli(expiryMs) + "; request a new one");
        }
        return expiryMs;
    }

    private ApplicationToken accept(Issuer issuer, Map<String, ?> claims, String payload) {
        TokenScope scope = TokenScope.of(claims, REGISTERED_CLAIMS);
        long expiryMs = expiryMs(claims);
        require(
                !claims.containsKey("nbf") || timeMs(claims, "nbf") <= wallMs.getAsLong() + CLOCK_SKEW_MS,
                "the token is not valid yet; check its claim nbf");
        require(
                issuer.exists().getAsBoolean(),
                "the user of the token's key does not exist; create the user, or use another key");
        // A signature has several Base64 spellings, so only the payload identifies a token.
        String holder = TokenScope.string(claims, "sub")
                .orElseGet(() -> UUID.nameUUIDFromBytes(payload.getBytes(StandardCharsets.US_ASCII))
                        .toString());
        return new ApplicationToken(
                new Identity(issuer.user(), () -> wallMs.getAsLong() < expiryMs && isCurrent(issuer.key())),
                new Principal("Holder", issuer.key().id() + " " + holder),
                Optional.of(scope),
                TokenScope.string(claims, "sub"));
    }

    private boolean isCurrent(IssuerKey key) {
        Issuer current = issuers.get(key.id());
        return current != null && current.key().equals(key) && current.exists().getAsBoolean();
    }

    private static long timeMs(Map<String, ?> claims, String name) {
        if (claims.get(name) instanceof Number seconds
                && seconds.doubleValue() >= 0
                && seconds.doubleValue() < MAX_SECONDS) {
            return (long) (seconds.doubleValue() * 1000);
        }
        throw new InvalidTokenException("the token's claim " + name + " must be a number of seconds since 1970");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new InvalidTokenException(problem);
        }
    }
}
