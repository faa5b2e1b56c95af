package io.braid.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.ServerConfig;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests many clients that open TLS connections to one event loop at the same time. */
@Timeout(180)
class TlsCrowdTest {
    private static final int CROWD = 400;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final EventLoopGroup serving = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoopGroup connecting = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    /** The event loop of the established connections, because the other client loop is busy with handshakes. */
    private final EventLoopGroup connected = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        connected.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        connecting.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        serving.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void allHandshakesSucceedWhileExistingConnectionsAreServed() throws Exception {
        TestStores stores = new TestStores(directory);
        Path identity = stores.pem("node");
        SslContext ofServer = SslContextBuilder.forServer(identity.toFile(), identity.toFile())
                .build();
        ConnectOptions options = new ConnectOptions(
                "crowd",
                TIMEOUT,
                Optional.of(SslContextBuilder.forClient()
                        .trustManager(stores.authority().toFile())
                        .build()),
                true);
        ServerConfig config = ServerConfig.of("SSL", "127.0.0.1", 0)
                .withSecurity(
                        new ListenerSecurity(Optional.of(() -> ofServer), ListenerSecurity.PeerNames.ANONYMOUS, 0));
        try (ProtocolServer server = ProtocolServer.bind(
                config,
                ReplicationApis.CATALOG,
                serving,
                request -> request.reply(HighWatermarksResponse.failed(Errors.NONE)),
                NetworkListener.NONE)) {
            int port = server.localAddress().getPort();
            AtomicInteger responses = new AtomicInteger();
            goOn(connect(port, connected, options).get(), responses);
            List<CompletableFuture<Integer>> crowd = new ArrayList<>();
            for (int i = 0; i < CROWD; i++) {
                crowd.add(connect(port, connecting, options).thenApply(client -> responses.get()));
            }
            int least = Integer.MAX_VALUE;
            int most = 0;
            for (CompletableFuture<Integer> one : crowd) {
                int responded = one.get(); // No request has failed.
                least = Math.min(least, responded);
                most = Math.max(most, responded);
            }
            assertThat(most - least).isGreaterThan(CROWD / 10);
            assertThat(server.connectionCount()).isEqualTo(1 + CROWD);
            assertThat(server.handshakesWaiting()).isZero();
        }
    }

    private static CompletableFuture<ProtocolClient> connect(int port, EventLoopGroup loop, ConnectOptions options) {
        return ProtocolClient.connect("127.0.0.1", port, ReplicationApis.CATALOG, loop, options);
    }

    /** Sends another request after each response. */
    private static void goOn(ProtocolClient client, AtomicInteger responses) {
        var unused = client.send(
                        ReplicationApis.HIGH_WATERMARKS,
                        (short) 0,
                        new HighWatermarksRequest("any", List.of()),
                        TIMEOUT)
                .thenAccept(response -> {
                    responses.incrementAndGet();
                    goOn(client, responses);
                });
    }
}
