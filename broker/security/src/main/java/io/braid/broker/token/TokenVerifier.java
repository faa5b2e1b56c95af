package io.braid.broker.token;

import io.braid.broker.access.Identity;
import io.braid.protocol.Principal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jose4j.json.JsonUtil;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/** Verifies tokens, which are JWTs (RFC 7519) with an HS256 signature, and caches the recent ones. Thread-safe; never blocks. */
public final class TokenVerifier {
    /** The limit for a token, which must also fit into a URL. */
    public static final int MAX_TOKEN_CHARS = 6000;

    private static final int MAX_CACHED_CHARS = 1 << 20;

    /** The time by which the issuer's clock may be ahead. Expiry has no such tolerance. */
    private static final long CLOCK_SKEW_MS = 60_000;

    /** An expiry beyond the year 5000 was given in milliseconds, and would never end the token. */
    private static final double MAX_SECONDS = 1e11;

    private static final Pattern COMPACT = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]*+");

    private record Issuer(IssuerKey key, Principal user, BooleanSupplier exists) {}

    private final LongSupplier wallMs;
    private final Function<String, BooleanSupplier> users;
    private final Map<String, StreamToken> cache = new ConcurrentHashMap<>();
    private final AtomicInteger cachedChars = new AtomicInteger();
    private volatile Map<String, Issuer> issuers = Map.of();

    /**
     * Creates a verifier without keys.
     *
     * @param users returns the condition that a user exists
     */
    public TokenVerifier(LongSupplier wallMs, Function<String, BooleanSupplier> users) {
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

    /** Returns a token that is valid now, or throws an {@link InvalidTokenException}. */
    public StreamToken verify(String encoded) {
        StreamToken token = cache.get(encoded);
        if (token == null || !token.issuer().valid().getAsBoolean()) {
            token = decode(encoded);
            if (cachedChars.addAndGet(encoded.length()) > MAX_CACHED_CHARS) {
                cachedChars.set(encoded.length());
                cache.clear();
            }
            cache.put(encoded, token);
        }
        return token;
    }

    private StreamToken decode(String encoded) {
        require(
                encoded.length() <= MAX_TOKEN_CHARS,
                "the token exceeds " + MAX_TOKEN_CHARS + " characters; use a prefix instead of many topics");
        require(
                COMPACT.matcher(encoded).matches(),
                "the token is not a JWT, which has three Base64url parts with dots between them");
        try {
            JsonWebSignature token = new JsonWebSignature();
            token.setCompactSerialization(encoded);
            require(
                    AlgorithmIdentifiers.HMAC_SHA256.equals(token.getObjectHeader("alg")),
                    "the token's algorithm is not supported; sign it with HS256");
            require(
                    token.getObjectHeader("kid") instanceof String,
                    "the token names no key; put the key id in its header as kid");
            Issuer issuer = issuers.get(token.getKeyIdHeaderValue());
            require(issuer != null, "the token's key is unknown or was revoked; request a new token");
            token.setKey(issuer.key().hmacKey());
            require(token.verifySignature(), "the token's signature does not match its key");
            return accept(issuer, JsonUtil.parseJson(token.getPayload()), token.getEncodedPayload());
        } catch (InvalidTokenException e) {
            throw e;
        } catch (JoseException
                | RuntimeException
                | StackOverflowError e) { // the library's messages can quote the token
            throw new InvalidTokenException(
                    "the token's header or claims are malformed; each must be a JSON object without repeated names or critical extensions");
        }
    }

    private StreamToken accept(Issuer issuer, Map<String, ?> claims, String payload) {
        TokenScope scope = TokenScope.of(claims);
        long expiryMs = timeMs(claims, "exp");
        long nowMs = wallMs.getAsLong();
        if (nowMs >= expiryMs) {
            throw new InvalidTokenException(
                    "the token expired at " + Instant.ofEpochMilli(expiryMs) + "; request a new one");
        }
        require(
                !claims.containsKey("nbf") || timeMs(claims, "nbf") <= nowMs + CLOCK_SKEW_MS,
                "the token is not valid yet; check its claim nbf");
        require(
                issuer.exists().getAsBoolean(),
                "the user of the token's key does not exist; create the user, or use another key");
        // A signature has several Base64 spellings, so only the payload identifies a token.
        String holder = TokenScope.string(claims, "sub")
                .orElseGet(() -> UUID.nameUUIDFromBytes(payload.getBytes(StandardCharsets.US_ASCII))
                        .toString());
        return new StreamToken(
                new Identity(issuer.user(), () -> wallMs.getAsLong() < expiryMs && isCurrent(issuer.key())),
                new Principal("Holder", issuer.key().id() + " " + holder),
                scope);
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
