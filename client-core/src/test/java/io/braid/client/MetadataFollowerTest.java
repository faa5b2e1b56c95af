package io.braid.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.BrokerLinks;
import io.braid.client.network.EventLoops;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.BraidIdentity;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses a broker that responds only to ApiVersions. */
class MetadataFollowerTest {
    private static final ApiCatalog CATALOG = ApiCatalog.builder()
            .kafka(ApiKeys.API_VERSIONS)
            .kafka(ApiKeys.METADATA)
            .build();

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoops loops = EventLoops.own();
    private final List<RequestContext> unanswered = new CopyOnWriteArrayList<>();
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private ProtocolServer server;

    @BeforeEach
    void start() throws Exception {
        server = ProtocolServer.bind(
                ServerConfig.of("PLAINTEXT", "127.0.0.1", 0), CATALOG, group, this::handle, new NetworkListener() {
                    @Override
                    public void connectionOpened(ConnectionState connection) {
                        opened.incrementAndGet();
                    }

                    @Override
                    public void connectionClosed(ConnectionState connection) {
                        ended.incrementAndGet();
                    }
                });
    }

    @AfterEach
    void stop() {
        loops.close();
        unanswered.forEach(request -> request.close("the test ends"));
        server.close(Duration.ofMillis(10));
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void handle(RequestContext request) {
        if (request.apiKey() == ApiKeys.API_VERSIONS.id) {
            request.reply(BraidIdentity.addTo(CATALOG.apiVersionsResponse(), (short) 1, (short) 1));
        } else {
            unanswered.add(request);
        }
    }

    /**
     * Requesting a link that is about to close makes it reconnect. When the close is reported, the link is no longer in
     * use.
     */
    @Test
    void linkAbandonedWhileReconnectingIsClosed() {
        ClientConfig config = ClientConfig.builder(
                        "127.0.0.1:" + server.localAddress().getPort())
                .build();
        Random random = new Random(1);
        RoutingState state = new RoutingState();
        List<BrokerLink> created = new CopyOnWriteArrayList<>();
        BrokerLinks links = new BrokerLinks(config, loops, random, new Unconcerned());
        Backoff backoff = new Backoff(config.retryBackoff(), config.retryBackoffMax(), random::nextDouble);
        MetadataFollower follower = new MetadataFollower(
                config,
                state,
                (to, listener) -> {
                    created.add(links.make(to, listener));
                    return created.get(created.size() - 1);
                },
                links.eventLoop(),
                random,
                () -> backoff,
                Optional::empty);
        follower.wake();
        await(() -> unanswered.size() == 1);

        BrokerLink first = created.get(0);
        links.eventLoop().execute(() -> {
            var unused = first.send(ApiKeys.METADATA.id, (short) 12, new MetadataRequestData(), Duration.ofNanos(1))
                    .whenComplete((response, timeout) -> first.ensure(System.nanoTime()));
        });

        await(() -> opened.get() == 3 && ended.get() == 2);
        assertThat(created).as("the first link and its replacement").hasSize(2);
        links.eventLoop().execute(follower::close);
    }

    private static void await(BooleanSupplier condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(20))
                .until(condition::getAsBoolean);
    }

    /** A listener for links that these tests never open. */
    private static final class Unconcerned implements BrokerLink.Listener {
        @Override
        public void onReady(BrokerLink link) {}

        @Override
        public void onDown(BrokerLink link, Throwable cause) {}
    }
}
