package io.braid.client;

import io.braid.client.network.EventLoops;
import io.braid.client.network.SaslLogin;
import io.braid.client.routing.RoutingTable;
import io.netty.handler.ssl.SslContext;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings for connecting to a cluster. Immutable.
 *
 * @param bootstrap the addresses for the initial connection, also used when no known broker responds
 * @param clientId the id sent with every request, which brokers show in logs and metrics
 * @param requestTimeout how long to wait for a response before closing the connection
 * @param connectTimeout the timeout for connecting; it also applies separately to the TLS handshake, version
 *     negotiation and each authentication step
 * @param reconnectBackoff the initial delay before reconnecting; it doubles up to {@code reconnectBackoffMax}, with
 *     20% jitter
 * @param reconnectBackoffMax the maximum delay before reconnecting
 * @param metadataMaxAge the maximum age of metadata from a Kafka cluster; a Braid cluster pushes changes
 * @param retryBackoff the initial delay before retrying after a retriable error; it doubles up to
 *     {@code retryBackoffMax}
 * @param retryBackoffMax the maximum delay before a retry
 * @param autoCreateTopics whether missing topics are created on first use, if the cluster also allows it
 * @param watch whether to use the metadata watch, Braid's long poll for metadata changes, if the brokers support it
 * @param tls the TLS context, or empty for plaintext
 * @param verifyHostname whether a broker's certificate must match its host name
 * @param sasl the SASL login, or empty for none
 * @param eventLoops the event loop to use, or empty for the one that all clients in the process share
 * @param routingListener receives each new routing table on the client's event loop, for tools and tests that
 *     measure metadata freshness. It must not block, and its exceptions are logged and ignored.
 */
public record ClientConfig(
        List<HostPort> bootstrap,
        String clientId,
        Duration requestTimeout,
        Duration connectTimeout,
        Duration reconnectBackoff,
        Duration reconnectBackoffMax,
        Duration metadataMaxAge,
        Duration retryBackoff,
        Duration retryBackoffMax,
        boolean autoCreateTopics,
        boolean watch,
        Optional<SslContext> tls,
        boolean verifyHostname,
        Optional<SaslLogin> sasl,
        Optional<EventLoops> eventLoops,
        Consumer<RoutingTable> routingListener) {

    /** A host and port. */
    public record HostPort(String host, int port) {
        public HostPort {
            if (host.isEmpty() || port < 1 || port > 65_535) {
                throw new IllegalArgumentException("invalid address: " + host + ":" + port);
            }
        }
    }

    public ClientConfig {
        bootstrap = List.copyOf(bootstrap);
        if (bootstrap.isEmpty()) {
            throw new IllegalArgumentException("bootstrap must name at least one host:port");
        }
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(routingListener, "routingListener");
        positive("requestTimeout", requestTimeout);
        positive("connectTimeout", connectTimeout);
        positive("metadataMaxAge", metadataMaxAge);
        ordered("reconnectBackoff", reconnectBackoff, reconnectBackoffMax);
        ordered("retryBackoff", retryBackoff, retryBackoffMax);
    }

    private static void positive(String name, Duration value) {
        if (value.isZero() || value.isNegative() || value.compareTo(Duration.ofDays(7)) > 0) {
            throw new IllegalArgumentException(name + " must be positive and at most 7 days: " + value);
        }
    }

    private static void ordered(String name, Duration first, Duration max) {
        positive(name, first);
        positive(name + "Max", max);
        if (max.compareTo(first) < 0) {
            throw new IllegalArgumentException(name + "Max must not be less than " + name + ": " + max + " < " + first);
        }
    }

    /**
     * Returns a builder with the default settings.
     *
     * @param bootstrap a comma-separated list of {@code host:port} pairs, with IPv6 addresses in brackets
     */
    public static Builder builder(String bootstrap) {
        return new Builder(parse(bootstrap));
    }

    private static List<HostPort> parse(String bootstrap) {
        List<HostPort> addresses = new ArrayList<>();
        for (String one :
                Arrays.stream(bootstrap.split(",", -1)).map(String::trim).toList()) {
            try {
                URI uri = new URI("braid://" + one);
                if (uri.getHost() == null || uri.getPort() < 1) {
                    throw new IllegalArgumentException("invalid address, expected host:port: \"" + one + "\"");
                }
                addresses.add(new HostPort(uri.getHost(), uri.getPort()));
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException("invalid address, expected host:port: \"" + one + "\"", e);
            }
        }
        return addresses;
    }

    /** Builds a {@link ClientConfig}. Not thread-safe. */
    public static final class Builder {
        private final List<HostPort> bootstrap;
        private String clientId = "braid-client";
        private Duration requestTimeout = Duration.ofSeconds(30);
        private Duration connectTimeout = Duration.ofSeconds(10);
        private Duration reconnectBackoff = Duration.ofMillis(50);
        private Duration reconnectBackoffMax = Duration.ofSeconds(1);
        private Duration metadataMaxAge = Duration.ofMinutes(5);
        private Duration retryBackoff = Duration.ofMillis(20);
        private Duration retryBackoffMax = Duration.ofSeconds(1);
        private boolean autoCreateTopics = true;
        private boolean watch = true;
        private Optional<SslContext> tls = Optional.empty();
        private boolean verifyHostname = true;
        private Optional<SaslLogin> sasl = Optional.empty();
        private Optional<EventLoops> eventLoops = Optional.empty();
        private Consumer<RoutingTable> routingListener = table -> {};

        private Builder(List<HostPort> bootstrap) {
            this.bootstrap = bootstrap;
        }

        public Builder clientId(String id) {
            clientId = id;
            return this;
        }

        public Builder requestTimeout(Duration timeout) {
            requestTimeout = timeout;
            return this;
        }

        public Builder connectTimeout(Duration timeout) {
            connectTimeout = timeout;
            return this;
        }

        public Builder reconnectBackoff(Duration first, Duration max) {
            reconnectBackoff = first;
            reconnectBackoffMax = max;
            return this;
        }

        public Builder metadataMaxAge(Duration age) {
            metadataMaxAge = age;
            return this;
        }

        public Builder retryBackoff(Duration first, Duration max) {
            retryBackoff = first;
            retryBackoffMax = max;
            return this;
        }

        public Builder autoCreateTopics(boolean allowed) {
            autoCreateTopics = allowed;
            return this;
        }

        public Builder watch(boolean used) {
            watch = used;
            return this;
        }

        /**
         * Enables TLS.
         *
         * @param context a client context; if it has a private key, the client authenticates with its certificate
         */
        public Builder tls(SslContext context, boolean verifiesHostname) {
            tls = Optional.of(context);
            verifyHostname = verifiesHostname;
            return this;
        }

        public Builder sasl(SaslLogin login) {
            sasl = Optional.of(login);
            return this;
        }

        /** Sets the event loop. You must close it after the clients that use it. */
        public Builder eventLoops(EventLoops loops) {
            eventLoops = Optional.of(loops);
            return this;
        }

        public Builder routingListener(Consumer<RoutingTable> listener) {
            routingListener = listener;
            return this;
        }

        /**
         * Validates and returns the settings.
         *
         * @throws IllegalArgumentException if a setting is out of range
         */
        public ClientConfig build() {
            return new ClientConfig(
                    bootstrap,
                    clientId,
                    requestTimeout,
                    connectTimeout,
                    reconnectBackoff,
                    reconnectBackoffMax,
                    metadataMaxAge,
                    retryBackoff,
                    retryBackoffMax,
                    autoCreateTopics,
                    watch,
                    tls,
                    verifyHostname,
                    sasl,
                    eventLoops,
                    routingListener);
        }
    }
}
