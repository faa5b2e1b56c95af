package io.braid.broker.http.api;

import io.braid.broker.access.Identity;
import io.braid.broker.http.Request;
import io.braid.protocol.Principal;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Authenticates HTTP requests, and mirrors the security of the node's Kafka listeners. Thread-safe.
 *
 * @param secured whether clients must authenticate
 * @param remotelyReachable whether any of these listeners is reachable from other hosts; applies only if
 *     {@code secured} is false
 */
public record HttpAuthenticator(boolean secured, boolean remotelyReachable, Passwords passwords) {
    private static final String BASIC = "Basic ";

    /** Verifies passwords, with a delay that grows after repeated failures. */
    @FunctionalInterface
    public interface Passwords {
        /** Returns the user, or empty if the name or password is wrong. Completes on any thread. */
        CompletableFuture<Optional<Identity>> check(String user, String password, InetAddress from);
    }

    CompletableFuture<Identity> authenticate(Request request) {
        return authenticate(request, "ADMIN");
    }

    CompletableFuture<Identity> authenticate(Request request, String listener) {
        InetAddress from = request.peer().address().getAddress();
        if (!secured) {
            return remotelyReachable || from.isLoopbackAddress()
                    ? CompletableFuture.completedFuture(Identity.permanent(Principal.ANONYMOUS))
                    : CompletableFuture.failedFuture(forbidden(
                            "authentication is not configured and the Kafka listeners accept only local clients, so"
                                    + " remote HTTP clients are rejected too"));
        }
        Optional<String> given = request.header(HttpHeaderNames.AUTHORIZATION);
        if (given.isEmpty() && !request.peer().certificatePrincipal().equals(Principal.ANONYMOUS)) {
            return CompletableFuture.completedFuture(
                    Identity.permanent(request.peer().certificatePrincipal()));
        }
        if (given.isEmpty()) {
            return CompletableFuture.failedFuture(
                    unauthenticated("authentication required; send a user name and password"));
        }
        if (!request.peer().encrypted() && !from.isLoopbackAddress()) {
            return CompletableFuture.failedFuture(forbidden(
                    "passwords are accepted only over TLS; set listener.security.protocol.map=" + listener + ":SSL"));
        }
        String[] pair = decoded(given.get()).split(":", 2);
        if (pair.length < 2) {
            return CompletableFuture.failedFuture(unauthenticated(
                    "the Authorization header must use the Basic scheme with a user name and password"));
        }
        return passwords
                .check(pair[0], pair[1], from)
                .thenApply(who -> who.orElseThrow(() -> unauthenticated("invalid user name or password")));
    }

    /** Decodes Basic credentials, or returns "" if the header is malformed. */
    private static String decoded(String given) {
        if (!given.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return "";
        }
        try {
            return new String(
                    Base64.getDecoder().decode(given.substring(BASIC.length()).trim()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    static HttpError unauthenticated(String message) {
        return HttpError.of(Errors.SASL_AUTHENTICATION_FAILED, message)
                .with("www-authenticate", "Basic realm=\"Braid\", charset=\"UTF-8\"");
    }

    private static HttpError forbidden(String message) {
        return new HttpError(HttpResponseStatus.FORBIDDEN, "FORBIDDEN", message);
    }
}
