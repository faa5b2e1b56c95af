package io.braid.broker.config.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLDecoder;
import java.util.Objects;
import java.util.Optional;

/**
 * An HTTP proxy. {@code toString} omits the credentials.
 *
 * @param address the scheme, host and port
 * @param user empty if the proxy requires no authentication
 */
public record ProxyUrl(URI address, String user, String password) {
    /** The setting that selects direct connections. */
    public static final String NONE = "none";

    public static final String FORMAT = "http://[user:password@]host:port";

    /** Parses a URL whose scheme and port are optional. Returns empty if it is invalid. */
    public static Optional<ProxyUrl> parse(String text) {
        try {
            URI uri = URI.create(text.contains("://") ? text : "http://" + text);
            boolean tls = "https".equalsIgnoreCase(uri.getScheme());
            if ((!tls && !"http".equalsIgnoreCase(uri.getScheme()))
                    || uri.getHost() == null
                    || uri.getPort() == 0
                    || uri.getPort() > 0xffff) {
                return Optional.empty();
            }
            int defaultPort = tls ? 443 : 80;
            int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
            String[] credentials =
                    Objects.requireNonNullElse(uri.getRawUserInfo(), "").split(":", 2);
            return Optional.of(new ProxyUrl(
                    URI.create((tls ? "https://" : "http://") + uri.getHost() + ":" + port),
                    decode(credentials[0]),
                    credentials.length == 2 ? decode(credentials[1]) : ""));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // The exception's message contains the password.
        }
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
