package io.braid.quorum;

import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.network.ServerConfig;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.VendorApis;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A controller's listener for brokers, which uses Kafka's framing with Braid's own API keys. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
public final class ControllerServer implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500); // brokers retry on another controller

    /**
     * The Kafka APIs that the listener also serves, for Kafka's tools.
     *
     * @param handler runs on the listener's event loops, so it must not block
     */
    public record KafkaApis(ApiCatalog catalog, RequestHandler handler) {
        public static final KafkaApis NONE =
                new KafkaApis(ApiCatalog.builder().build(), request -> request.close("not a controller request"));
    }

    private final StartingController starting;
    private final KafkaApis kafka;
    private volatile ControllerService service;
    private volatile LongSupplier certificateExpiryMs = () -> 0;
    private ProtocolServer server;

    private ControllerServer(StartingController starting, KafkaApis kafka) {
        this.starting = starting;
        this.kafka = kafka;
    }

    /**
     * Binds the listener before the service exists, and blocks until it is bound. Until {@link #serve} is called,
     * quorum status responses report whether this controller is blank, which is how a new quorum forms. All other
     * requests get NOT_CONTROLLER.
     *
     * @param group event loops that the caller owns; separate from those of the broker listeners, so that
     *     heartbeats are never delayed
     * @throws IOException if the address cannot be bound; the message includes host and port
     */
    static ControllerServer bind(
            StartingController starting,
            KafkaApis kafka,
            ServerConfig config,
            EventLoopGroup group,
            NetworkListener listener)
            throws IOException {
        ControllerServer server = new ControllerServer(starting, kafka);
        ApiCatalog.Builder catalog = VendorApis.addTo(ApiCatalog.builder());
        kafka.catalog()
                .apis()
                .forEach(api -> catalog.kafka(ApiKeys.forId(api.key()), api.minVersion(), api.maxVersion()));
        server.server = ProtocolServer.bind(config, catalog.build(), group, server::handle, listener);
        return server;
    }

    /** Routes all further requests to the service. */
    public void serve(ControllerService responding) {
        service = responding;
    }

    void reportCertificateExpiry(LongSupplier expiryMs) {
        certificateExpiryMs = expiryMs;
    }

    private void handle(RequestContext request) {
        if (request.apiKey() < ApiCatalog.FIRST_VENDOR_KEY) {
            kafka.handler().handle(request);
            return;
        }
        ControllerService serving = service;
        if (serving == null) {
            handleEarly(request);
            return;
        }
        serving.handle(request.body(), request.connection(), false).whenComplete((response, failure) -> {
            if (failure != null) {
                request.close("the controller failed to handle the request: " + failure.getMessage());
            } else if (response instanceof BrokerHeartbeatResponse heartbeat) {
                request.reply(heartbeat.withCertificateExpiry(certificateExpiryMs.getAsLong()));
            } else {
                request.reply(response);
            }
        });
    }

    private void handleEarly(RequestContext request) {
        Optional<ApiMessage> response = starting.respond(request.body());
        if (response.isPresent()) {
            request.reply(response.get());
        } else {
            request.close("not a controller request: " + request.body().apiKey());
        }
    }

    /** Returns the bound address, including the assigned port if 0 was requested. */
    public InetSocketAddress localAddress() {
        return server.localAddress();
    }

    /** Stops the listener, but not the service or the event loops. Blocks. */
    @Override
    public void close() {
        server.close(CLOSE_TIMEOUT);
    }
}
