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

/** Finds out who sends a request. Thread-safe. */
public final class HttpLogin {
    private static final String BASIC = "Basic ";

    /** Checks a password, and takes the longer the more often it was wrong. */
    @FunctionalInterface
    public interface Passwords {
        /** Returns the user, or empty if the name or password is wrong. Completes on any thread. */
        CompletableFuture<Optional<Identity>> check(String user, String password, InetAddress from);
    }

    private final boolean secured;
    private final boolean openToOthers;
    private final Passwords passwords;

    /**
     * As the node's listeners for Kafka clients are.
     *
     * @param secured whether clients have to say who they are
     * @param openToOthers if not: whether those on other machines reach any of these listeners
     */
    public HttpLogin(boolean secured, boolean openToOthers, Passwords passwords) {
        this.secured = secured;
        this.openToOthers = openToOthers;
        this.passwords = passwords;
    }

    CompletableFuture<Identity> who(Request request) {
        InetAddress from = request.peer().address().getAddress();
        if (!secured) {
            return openToOthers || from.isLoopbackAddress()
                    ? CompletableFuture.completedFuture(Identity.permanent(Principal.ANONYMOUS))
                    : CompletableFuture.failedFuture(forbidden("nothing is secured here, and Kafka clients on other"
                            + " machines are not let in: nor is HTTP from there"));
        }
        Optional<String> given = request.header(HttpHeaderNames.AUTHORIZATION);
        if (given.isEmpty() && !request.peer().shown().equals(Principal.ANONYMOUS)) {
            return CompletableFuture.completedFuture(
                    Identity.permanent(request.peer().shown()));
        }
        if (given.isEmpty()) {
            return CompletableFuture.failedFuture(unknown("a user and a password are needed"));
        }
        if (!request.peer().encrypted() && !from.isLoopbackAddress()) {
            return CompletableFuture.failedFuture(
                    forbidden("passwords are taken over TLS only: listener.security.protocol.map=ADMIN:SSL"));
        }
        String[] pair = decoded(given.get()).split(":", 2);
        if (pair.length < 2) {
            return CompletableFuture.failedFuture(unknown("Authorization is not Basic with a user and a password"));
        }
        return passwords
                .check(pair[0], pair[1], from)
                .thenApply(who -> who.orElseThrow(() -> unknown("the user or the password is wrong")));
    }

    /** Without a colon when it is nothing that was encoded so. */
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

    private static Refusal unknown(String message) {
        return Refusal.of(Errors.SASL_AUTHENTICATION_FAILED, message)
                .with("www-authenticate", "Basic realm=\"Braid\", charset=\"UTF-8\"");
    }

    private static Refusal forbidden(String message) {
        return new Refusal(HttpResponseStatus.FORBIDDEN, "FORBIDDEN", message);
    }
}
