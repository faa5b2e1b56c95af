package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.ShardLeaders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Braid clients that bootstrap from a gateway bypass it if and only if they can reach the brokers. */
@Timeout(120)
class BehindGatewayTest {
    @TempDir
    Path data;

    private static String leaderOf(ClusterClient client, String topic) throws Exception {
        var route = client.use(topic).get(60, TimeUnit.SECONDS);
        ConsumerFixture.await(() -> client.routing().leader(route, 0) >= 0, () -> "no leader");
        BrokerNode leader = client.routing().brokers().get(client.routing().leader(route, 0));
        return leader.address();
    }

    private static String askedAddress(ClusterClient client) {
        return client.ask(
                        "its address",
                        link -> CompletableFuture.completedFuture(link.node().address()))
                .join();
    }

    @Test
    void clientThatReachesBrokersBypassesGatewayAndWatchesMetadata() throws Exception {
        try (BraidServer server = BraidServer.start(
                        data,
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,GATE://127.0.0.1:0",
                        "listener.name.gate.gateway",
                        "true",
                        "listener.name.gate.gateway.direct",
                        "PLAINTEXT");
                ClusterClient client = ClusterClient.open(
                        ClientConfig.builder(server.address(1)).build())) {
            assertThat(askedAddress(client)).isIn(server.address(0), server.address(1));
            assertThat(leaderOf(client, "t")).isIn(server.address(0), server.address(1));
            ConsumerFixture.await(
                    () -> client.watching()
                            && client.routing().version() > 0
                            && !ShardLeaders.areBehindGateway(client.routing()),
                    () -> "no metadata watch");
            assertThat(leaderOf(client, "t")).isEqualTo(server.address(0));
            assertThat(askedAddress(client)).isEqualTo(server.address(0));
        }
    }

    @Test
    void clientThatCannotReachBrokersKeepsUsingGateway() throws Exception {
        CountDownLatch tried = new CountDownLatch(1);
        try (ServerSocket other = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread closing = new Thread(() -> closeAll(other, tried));
            closing.start();
            try (BraidServer server = BraidServer.start(
                            data,
                            "listeners",
                            "PLAINTEXT://127.0.0.1:0,GATE://127.0.0.1:0,FAR://127.0.0.1:0",
                            "listener.security.protocol.map",
                            "GATE:PLAINTEXT,FAR:PLAINTEXT",
                            "advertised.listeners",
                            "PLAINTEXT://127.0.0.1:0,GATE://127.0.0.1:0,FAR://127.0.0.1:" + other.getLocalPort(),
                            "listener.name.gate.gateway",
                            "true",
                            "listener.name.gate.gateway.direct",
                            "FAR");
                    ClusterClient client = ClusterClient.open(
                            ClientConfig.builder(server.address(1)).build())) {
                assertThat(leaderOf(client, "t")).isEqualTo(server.address(1));
                assertThat(tried.await(60, TimeUnit.SECONDS))
                        .as("the address was tried")
                        .isTrue();
                assertThat(leaderOf(client, "u")).isEqualTo(server.address(1));
                assertThat(ShardLeaders.areBehindGateway(client.routing())).isTrue();
            }
        }
    }

    /** Closes every connection, as if no broker were listening. */
    private static void closeAll(ServerSocket listener, CountDownLatch tried) {
        while (!listener.isClosed()) {
            try {
                listener.accept().close();
                tried.countDown();
            } catch (IOException e) {
                return;
            }
        }
    }
}
