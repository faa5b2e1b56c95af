package io.braid.broker.authentication;

import io.braid.broker.access.Identity;
import io.braid.broker.authentication.FailedLogins.Source;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.common.cache.SynchronizedCache;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the passwords of HTTP requests, with the same users and delays as PLAIN. Hashing is slow by design, so a correct
 * password is cached until the credentials of its user change. Thread-safe.
 */
public final class Passwords {
    private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);
    private static final String HMAC = "HmacSHA256";
    private static final int MAX_CACHED = 1000;

    private final NodeRuntime runtime;
    private final Supplier<ClusterImage> image;
    private final Map<String, ?> jaasOptions;
    private final FailedLogins failures;
    private final LoginQueue queue;
    private final byte[] secret = new byte[32];
    /** The number of queued checks for each user and address. */
    private final Map<Source, Integer> queued = new ConcurrentHashMap<>();

    private final Cache<ByteBuffer, Identity> cache = new SynchronizedCache<>(new LRUCache<>(MAX_CACHED));

    /**
     * Creates a checker with an empty cache.
     *
     * @param jaasOptions the options of PLAIN, which may define additional users
     */
    Passwords(
            NodeRuntime runtime,
            Supplier<ClusterImage> image,
            Map<String, ?> jaasOptions,
            FailedLogins failures,
            LoginQueue queue) {
        this.runtime = runtime;
        this.image = image;
        this.jaasOptions = jaasOptions;
        this.failures = failures;
        this.queue = queue;
        runtime.random().nextBytes(secret);
    }

    /**
     * Returns the user, or empty after a delay if the name or password is wrong. Completes on any thread; exceptionally if
     * too many logins are waiting or have failed.
     */
    public CompletableFuture<Optional<Identity>> check(String user, String password, InetAddress from) {
        Source source = Source.of(from, user);
        byte[] message = ('\0' + user + '\0' + password).getBytes(StandardCharsets.UTF_8);
        ByteBuffer hash = hash(message);
        // A cache hit must not overtake earlier guesses, or a client could guess at the speed of the cache.
        if (!queued.containsKey(source) && !failures.isDelayed(source, runtime.nowNs())) {
            Optional<Identity> cached = cached(hash);
            if (cached.isPresent()) {
                return CompletableFuture.completedFuture(cached);
            }
        }
        CompletableFuture<Optional<Identity>> result = new CompletableFuture<>();
        queued.merge(source, 1, Integer::sum);
        try {
            queue.submit(from, message.length, () -> {
                try {
                    long startNs = runtime.nowNs();
                    respond(source, cached(hash).or(() -> verify(user, message, hash, from)), startNs, result);
                } catch (RuntimeException | StackOverflowError e) {
                    result.completeExceptionally(e);
                } finally {
                    dequeue(source);
                }
            });
        } catch (RejectedExecutionException e) {
            // The rejection reveals a cache miss, so it counts as a guess.
            var unused = failures.delayNs(source, false, runtime.nowNs());
            dequeue(source);
            result.completeExceptionally(e);
        }
        return result;
    }

    private void dequeue(Source source) {
        queued.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
    }

    private void respond(
            Source source, Optional<Identity> identity, long startNs, CompletableFuture<Optional<Identity>> result) {
        OptionalLong delayNs = failures.delayNs(source, identity.isPresent(), startNs);
        if (delayNs.isEmpty()) {
            result.completeExceptionally(new ThrottlingQuotaExceededException(FailedLogins.TOO_MANY));
        } else if (delayNs.getAsLong() == 0) {
            result.complete(identity);
        } else {
            long leftNs = startNs + delayNs.getAsLong() - runtime.nowNs();
            runtime.delayed(leftNs, TimeUnit.NANOSECONDS)
                    .execute(() -> result.complete(identity.filter(Passwords::isValid)));
        }
    }

    private Optional<Identity> cached(ByteBuffer hash) {
        return Optional.ofNullable(cache.get(hash)).filter(Passwords::isValid);
    }

    private static boolean isValid(Identity identity) {
        return identity.valid().getAsBoolean();
    }

    private Optional<Identity> verify(String user, byte[] message, ByteBuffer hash, InetAddress from) {
        Credentials credentials = new Credentials(runtime, image, ScramMechanism.SCRAM_SHA_256, jaasOptions);
        try {
            new PlainSaslServer(credentials).evaluateResponse(message);
        } catch (SaslAuthenticationException e) {
            LOG.warn(
                    "event=login_failed listener=HTTP from={} mechanism=PLAIN user=\"{}\" reason=\"{}\"",
                    from.getHostAddress(),
                    SaslHandlers.sanitize(user),
                    SaslHandlers.sanitize(String.valueOf(e.getMessage())));
            return Optional.empty();
        }
        Identity identity =
                new Identity(new Principal(Principal.ANONYMOUS.type(), credentials.user()), credentials::unchanged);
        cache.put(hash, identity);
        return Optional.of(identity);
    }

    private ByteBuffer hash(byte[] message) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret, HMAC));
            return ByteBuffer.wrap(mac.doFinal(message));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JVM provides this algorithm.
        }
    }
}
