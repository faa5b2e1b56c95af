package io.braid.broker.http;

import io.braid.broker.config.NodeKeys;
import io.braid.broker.config.TextFile;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;

/**
 * Authenticates scrapes. The password is independent of the cluster's users, so monitoring also works on controllers
 * and on nodes that have no metadata yet. Immutable.
 */
public final class MetricsLogin {
    /** Accepts every scrape. */
    public static final MetricsLogin NONE = new MetricsLogin("");

    private static final String USER = "metrics";
    private static final String BASIC = "Basic ";

    /** Failed attempts are not delayed, so the password must resist guessing. */
    private static final int MIN_PASSWORD_LENGTH = 16;

    private final byte[] credentials;

    private MetricsLogin(String credentials) {
        this.credentials = Base64.getEncoder().encode(credentials.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the password from a file, or returns {@link #NONE} if the file name is empty. */
    public static MetricsLogin read(String file) throws IOException {
        if (file.isEmpty()) {
            return NONE;
        }
        String password;
        try {
            password = TextFile.read(Path.of(file)).strip();
        } catch (IOException e) {
            throw new IOException(NodeKeys.METRICS_PASSWORD_FILE.name() + ": " + e.getMessage(), e);
        }
        if (password.length() < MIN_PASSWORD_LENGTH) {
            throw new IOException("the password in " + file + " (" + NodeKeys.METRICS_PASSWORD_FILE.name()
                    + ") is too short; use at least " + MIN_PASSWORD_LENGTH + " random characters");
        }
        return new MetricsLogin(USER + ":" + password);
    }

    /** Returns the response that rejects a scrape, or empty if the scrape may be served. */
    Optional<Response> rejection(Request request) {
        if (credentials.length == 0) {
            return Optional.empty();
        }
        if (!request.peer().encrypted()
                && !request.peer().address().getAddress().isLoopbackAddress()) {
            return Optional.of(Response.of(
                    HttpResponseStatus.FORBIDDEN,
                    "metrics require a password over TLS; use https, with listener.security.protocol.map=ADMIN:SSL"));
        }
        String given = request.header(HttpHeaderNames.AUTHORIZATION)
                .filter(header -> header.regionMatches(true, 0, BASIC, 0, BASIC.length()))
                .map(header -> header.substring(BASIC.length()).strip())
                .orElse("");
        return MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), credentials)
                ? Optional.empty()
                : Optional.of(Response.of(
                                HttpResponseStatus.UNAUTHORIZED,
                                "authentication required; send the user " + USER + " and the password from "
                                        + NodeKeys.METRICS_PASSWORD_FILE.name())
                        .with("www-authenticate", "Basic realm=\"Braid metrics\", charset=\"UTF-8\""));
    }
}
