package io.braid.broker.http;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.TextFile;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Authenticates scrapes. The password is independent of the cluster's users, so monitoring also works on controllers
 * and on nodes that have no metadata yet. Immutable.
 */
public final class MetricsLogin {
    /** Requires no password, and hides no names. */
    public static final MetricsLogin NONE = new MetricsLogin("", request -> Optional.empty(), "");

    private static final String USER = "metrics";
    private static final String BASIC = "Basic ";

    /** Failed attempts are not delayed, so the password must resist guessing. */
    private static final int MIN_PASSWORD_LENGTH = 16;

    private static final Pattern NAME = label("group|topic|link|holder");

    /** Clients choose the labels of the metrics that they push, so any other label can contain a name. */
    private static final Pattern PUSHED_NAME = label("(?!partition=|node_id=)\\w++");

    private static final String PUSHED_PREFIX = "kafka_client_";

    /** Browsers send at least one of these headers, and a page cannot remove Accept-Language. Scrapers send none. */
    private static final List<String> BROWSER_HEADERS =
            List.of("accept-language", "sec-fetch-site", "origin", "referer");

    private final byte[] credentials;
    private final Function<Request, Optional<Response>> hostCheck;
    private final String salt;

    private MetricsLogin(String credentials, Function<Request, Optional<Response>> hostCheck, String salt) {
        this.hostCheck = hostCheck;
        this.salt = salt;
        this.credentials = Base64.getEncoder().encode(credentials.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Reads the password from a file.
     *
     * @param file empty to require no password
     * @param hostCheck rejects a request whose host is not this node
     * @param secured whether scrapes without a password must not see the names of users, groups, topics and links
     */
    public static MetricsLogin read(
            String file, Function<Request, Optional<Response>> hostCheck, boolean secured, RandomGenerator random)
            throws IOException {
        if (file.isEmpty()) {
            return new MetricsLogin("", hostCheck, secured ? Long.toHexString(random.nextLong()) : "");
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
        return new MetricsLogin(USER + ":" + password, hostCheck, "");
    }

    /** Replaces the names with pseudonyms if this node is secured and has no password, so that alerts still work. */
    String redact(String metrics) {
        return salt.isEmpty()
                ? metrics
                : Arrays.stream(metrics.split("\n", -1)).map(this::redactLine).collect(Collectors.joining("\n"));
    }

    private String redactLine(String line) {
        return (line.startsWith(PUSHED_PREFIX) ? PUSHED_NAME : NAME)
                .matcher(line)
                .replaceAll(label -> "$1=\"" + pseudonym(label.group(2)) + "\"");
    }

    private static Pattern label(String names) {
        return Pattern.compile("(?<=[{,])(" + names + ")=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    }

    private String pseudonym(String name) {
        UUID digest = UUID.nameUUIDFromBytes((salt + name).getBytes(StandardCharsets.UTF_8));
        return "hidden-" + HexFormat.of().toHexDigits(digest.getLeastSignificantBits());
    }

    /** Prevents DNS rebinding. Scrapers are exempt, because service discovery uses names that the node does not know. */
    private Optional<Response> hostRejection(Request request) {
        return BROWSER_HEADERS.stream().anyMatch(name -> request.header(name).isPresent())
                ? hostCheck.apply(request)
                : Optional.empty();
    }

    /** Returns the response that rejects a scrape, or empty if the scrape may be served. */
    Optional<Response> rejection(Request request) {
        if (credentials.length == 0) {
            return hostRejection(request);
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
