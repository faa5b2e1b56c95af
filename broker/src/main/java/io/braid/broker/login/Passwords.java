package io.braid.broker.login;

import io.braid.broker.security.Identity;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks names and passwords that come without a connection of their own: those of PLAIN and SCRAM, with the same delays after wrong ones. A right one is
 * known for a while, since a hash that is made to be slow would be made for each request. Thread-safe.
 */
public final class Passwords {
    private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);
    private static final String HMAC = "HmacSHA256";
    private static final int MAX_KNOWN = 1000;

    private final Supplier<SaslServer> plain;
    private final Supplier<ClusterImage> image;
    private final FailedLogins failures;
    private final Executor checkers;
    private final byte[] secret = new SecureRandom().generateSeed(32);
    private final Map<ByteBuffer, Identity> known = new LinkedHashMap<>() { // guarded by itself
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<ByteBuffer, Identity> eldest) {
                    return size() > MAX_KNOWN;
                }
            };

    /**
     * Made once for a node.
     *
     * @param plain makes the server of one login by PLAIN
     * @param checkers may refuse
     */
    Passwords(Supplier<SaslServer> plain, Supplier<ClusterImage> image, FailedLogins failures, Executor checkers) {
        this.image = image;
        this.plain = plain;
        this.failures = failures;
        this.checkers = checkers;
    }

    /** Who that is; empty for whoever is not let in, after a delay. Completes on any thread. */
    public CompletableFuture<Optional<Identity>> check(String user, String password, InetAddress from) {
        ByteBuffer hash = hash(user, password);
        Identity identity =
                new Identity(new Principal(Principal.ANONYMOUS.type(), user), ScramUsers.unchanged(image, user));
        if (isKnown(hash)) {
            return CompletableFuture.completedFuture(Optional.of(identity));
        }
        return CompletableFuture.completedFuture(hash)
                .thenComposeAsync(
                        wanted -> {
                            boolean right = isRight(user, password, from);
                            if (right) {
                                synchronized (known) {
                                    known.put(wanted, identity);
                                }
                            }
                            Optional<Identity> answer = right ? Optional.of(identity) : Optional.empty();
                            long delayNs = failures.delayNs(from, user, right, System.nanoTime());
                            return delayNs <= 0
                                    ? CompletableFuture.completedFuture(answer)
                                    : CompletableFuture.completedFuture(answer)
                                            .thenApplyAsync(
                                                    done -> done,
                                                    CompletableFuture.delayedExecutor(delayNs, TimeUnit.NANOSECONDS));
                        },
                        checkers);
    }

    private boolean isKnown(ByteBuffer hash) {
        synchronized (known) {
            Identity identity = known.get(hash);
            return identity != null && identity.valid().getAsBoolean();
        }
    }

    private boolean isRight(String user, String password, InetAddress from) {
        try {
            SaslServer server = plain.get();
            server.evaluateResponse(('\0' + user + '\0' + password).getBytes(StandardCharsets.UTF_8));
            return server.isComplete();
        } catch (SaslException | SaslAuthenticationException e) {
            LOG.warn(
                    "event=login_failed listener=HTTP from={} mechanism=PLAIN user=\"{}\" reason=\"{}\"",
                    from.getHostAddress(),
                    SaslHandlers.shown(user),
                    SaslHandlers.shown(String.valueOf(e.getMessage())));
            return false;
        }
    }

    private ByteBuffer hash(String user, String password) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret, HMAC));
            mac.update(user.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            return ByteBuffer.wrap(mac.doFinal(password.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JVM has it
        }
    }
}
