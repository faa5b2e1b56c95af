package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.ClientResponse;
import io.braid.broker.peer.ClientResponse.Outcome;
import io.braid.broker.peer.RemoteClient;
import io.braid.broker.peer.ReplicationApis;
import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.MetadataRecord;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.junit.jupiter.api.Test;

class PeerLinksTest {
    private static final int OTHER = 2;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final AtomicInteger linkIds = new AtomicInteger();

    private void serve(RequestContext context) {
        if (context.body() instanceof ClientRequest request) {
            received.add(((HeartbeatRequestData) request.request()).memberId());
            context.reply(ClientResponse.without(Outcome.SILENT, ""));
        } else {
            linkIds.incrementAndGet();
            context.replyNothing();
        }
    }

    private static ClientRequest heartbeat(String member) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        RemoteClient client = new RemoteClient(7, "GATE", Principal.ANONYMOUS, address, "client");
        return new ClientRequest(client, 0, (short) 4, new HeartbeatRequestData().setMemberId(member));
    }

    private static ClusterImage brokerAt(int port) {
        BrokerImage broker = new BrokerImage(
                OTHER,
                1,
                new Uuid(1, OTHER),
                "",
                List.of(),
                List.of(new Endpoint(ReplicationApis.LISTENER, "127.0.0.1", port)),
                Optional.empty(),
                List.of(),
                false);
        return ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST),
                        new MetadataRecord.BrokerRegistered(broker)));
    }

    /** A canceled request lets its client continue while other requests still wait for the connection. */
    @Test
    void requestsKeepTheirOrderWhileConnecting() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolServer server = ProtocolServer.bind(
                ServerConfig.of("INTER", "127.0.0.1", 0),
                ReplicationApis.CATALOG,
                group,
                this::serve,
                NetworkListener.NONE)) {
            EventLoop loop = group.next();
            ClusterImage image = brokerAt(server.localAddress().getPort());
            PeerLinks links = new PeerLinks(1, 0, loop, ConnectOptions.DEFAULT, () -> image);
            loop.execute(() -> {
                links.send(OTHER, heartbeat("unwanted"), () -> false, (none, failure) -> send(links, "last"));
                send(links, "first");
                send(links, "second");
            });
            for (String expected : List.of("first", "second", "last")) {
                assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo(expected);
            }
            loop.submit(links::close).get();
            server.close(Duration.ZERO);
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** A late connection would introduce itself as the newest, and the broker would then reject its successor's requests. */
    @Test
    void linkRetiredWhileConnectingSendsNothing() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolServer server = ProtocolServer.bind(
                ServerConfig.of("INTER", "127.0.0.1", 0),
                ReplicationApis.CATALOG,
                group,
                this::serve,
                NetworkListener.NONE)) {
            EventLoop loop = group.next();
            ClusterImage image = brokerAt(server.localAddress().getPort());
            PeerLinks links = new PeerLinks(1, 0, loop, ConnectOptions.DEFAULT, () -> image);
            CompletableFuture<Throwable> outcome = new CompletableFuture<>();
            loop.execute(() -> {
                links.send(OTHER, heartbeat("stale"), () -> true, (none, failure) -> {
                    outcome.complete(failure);
                    send(links, "retry");
                });
                links.onImage(ClusterImage.EMPTY);
                send(links, "next");
            });
            assertThat(outcome.get(30, TimeUnit.SECONDS)).isInstanceOf(PeerLinks.NotSentException.class);
            for (String expected : List.of("retry", "next")) {
                assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo(expected);
            }
            assertThat(linkIds).hasValue(1);
            loop.submit(links::close).get();
            server.close(Duration.ZERO);
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static void send(PeerLinks links, String member) {
        links.send(OTHER, heartbeat(member), () -> true, (response, failure) -> {
            if (response != null) {
                response.release();
            }
        });
    }
}
