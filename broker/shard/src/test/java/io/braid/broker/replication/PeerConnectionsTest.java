package io.braid.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.ReplicationApis;
import io.braid.protocol.network.ConnectOptions;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The peer accepts connections and never responds, like a host that has lost power. */
@Timeout(120)
class PeerConnectionsTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final FakeMembership membership = new FakeMembership(1);
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final PeerConnections peers = new PeerConnections(membership, group, ConnectOptions.DEFAULT);
    private ServerSocket peer;

    @BeforeEach
    void listen() throws IOException {
        peer = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        peer.setSoTimeout(60_000);
        membership.apply(FakeMembership.broker(2, 5, peer.getLocalPort()));
    }

    @AfterEach
    void close() throws IOException {
        peers.close();
        peer.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void newRegistrationReplacesTheConnection() throws IOException {
        CompletableFuture<?> stale = send(LONG);
        membership.apply(FakeMembership.broker(2, 6, peer.getLocalPort()));

        CompletableFuture<?> fresh = send(LONG);

        assertThatThrownBy(stale::get).hasCauseInstanceOf(IOException.class);
        assertThat(fresh).isNotDone();
    }

    @Test
    void silentConnectionIsClosed() throws IOException {
        assertThatThrownBy(send(Duration.ofMillis(20))::get).hasCauseInstanceOf(TimeoutException.class);

        try (Socket first = peer.accept()) {
            first.setSoTimeout(60_000);
            first.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    @Test
    void slowRequestOutlivesTheReplacementOfItsConnection() throws IOException {
        CompletableFuture<?> slow = send(LONG);
        assertThatThrownBy(send(Duration.ofMillis(20))::get).hasCauseInstanceOf(TimeoutException.class);

        var unused = send(LONG);

        try (Socket first = peer.accept();
                Socket second = peer.accept()) {
            assertThat(second.getPort()).isNotEqualTo(first.getPort());
            assertThat(slow).isNotDone();
        }
    }

    private CompletableFuture<?> send(Duration timeout) {
        return peers.send(2, ReplicationApis.HIGH_WATERMARKS, new HighWatermarksRequest(), timeout);
    }
}
