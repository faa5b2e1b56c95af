package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Frames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a server's limits on requests, bytes, connections and time. */
@Tag("integration")
class ConnectionLimitsTest {
    /** Each burst has a thousand requests, and the responses exceed the socket buffers. */
    private static final int BURSTS = 25;

    @Test
    void peerThatReadsNothingIsNoLongerRead() throws Exception {
        ServerConfig config =
                TestServer.defaultConfig().withInFlight(64, 1 << 20, 64 << 10, new InFlightBytes(1 << 20));
        try (TestServer server = new TestServer(config, Frames.everything(), TestRequests::respondImmediately);
                RawClient client = new RawClient(server.server.localAddress(), 4096)) {
            ByteBuffer frames = ByteBuffer.allocate(1000 * (4 + TestRequests.apiVersions(0).length));
            for (int i = 0; i < 1000; i++) {
                frames.putInt(TestRequests.apiVersions(i).length).put(TestRequests.apiVersions(i));
            }
            byte[] burst = frames.array();
            AtomicInteger sent = new AtomicInteger();
            Thread sender = new Thread(() -> {
                try {
                    for (int i = 0; i < BURSTS; i++) {
                        client.sendRaw(burst);
                        sent.addAndGet(1000);
                    }
                } catch (IOException e) {
                    sent.set(-1);
                }
            });
            sender.start();
            TestServer.await("pause", () -> server.pauses.get() > 0);
            int responded = server.received.get();
            try (RawClient other = server.connect()) {
                other.send(TestRequests.metadata(1));
                assertThat(other.receive()).isPresent();
            }
            for (int i = 0; i < BURSTS * 1000; i++) { // nothing is lost once the peer starts reading
                assertThat(client.receive().orElseThrow().getInt()).isEqualTo(i % 1000);
            }
            sender.join();
            assertThat(responded).isLessThan(BURSTS * 1000);
            assertThat(sent).hasValue(BURSTS * 1000);
        }
    }

    @Test
    void readingPausesAtTheInFlightRequestLimit() throws Exception {
        List<RequestContext> held = Collections.synchronizedList(new ArrayList<>());
        ServerConfig config = TestServer.defaultConfig().withInFlight(10, 1 << 20, 1 << 20, new InFlightBytes(1 << 20));
        try (TestServer server = new TestServer(config, Frames.everything(), held::add);
                RawClient client = server.connect()) {
            for (int i = 0; i < 35; i++) {
                client.send(TestRequests.metadata(i));
            }
            TestServer.await("pause", () -> server.pauses.get() > 0);
            int responded = 0;
            while (responded < 35) {
                int seen = responded;
                TestServer.await("a request", () -> held.size() > seen);
                assertThat(server.received.get() - responded).isLessThanOrEqualTo(10);
                TestRequests.respondImmediately(held.get(responded));
                assertThat(client.receive().orElseThrow().getInt()).isEqualTo(responded);
                responded++;
            }
        }
    }

    @Test
    void mutedConnectionIsNotReadUntilTheMuteEnds() throws Exception {
        for (int muteMs : new int[] {60_000, 20}) {
            List<RequestContext> held = Collections.synchronizedList(new ArrayList<>());
            try (TestServer server = new TestServer(request -> {
                        request.muteNow(held.isEmpty() ? muteMs : 0);
                        held.add(request);
                    });
                    RawClient client = server.connect()) {
                byte[] frame = TestRequests.metadata(7);
                ByteBuffer both = ByteBuffer.allocate(2 * (4 + frame.length));
                both.putInt(frame.length).put(frame).putInt(frame.length).put(frame);
                client.sendRaw(both.array()); // both requests arrive in one read
                TestServer.await("the first request", () -> !held.isEmpty());
                TestRequests.respondImmediately(held.get(0));
                assertThat(client.receive()).isPresent();
                if (muteMs > 1_000) {
                    assertThat(held).hasSize(1);
                } else {
                    TestServer.await("the second request", () -> held.size() == 2);
                }
            }
        }
    }

    @Test
    void bytesInFlightOfAllConnectionsAreCapped() throws Exception {
        List<RequestContext> held = Collections.synchronizedList(new ArrayList<>());
        InFlightBytes inFlight = new InFlightBytes(100_000);
        ServerConfig config = TestServer.defaultConfig().withInFlight(64, 1 << 20, 1 << 20, inFlight);
        try (TestServer server = new TestServer(config, Frames.everything(), held::add)) {
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                clients.add(server.connect());
                clients.get(i).send(TestRequests.produce(i, 10_000));
            }
            TestServer.await("the cap", inFlight::full);
            assertThat(held.size()).isLessThan(20);
            for (int i = 0; i < 20; i++) {
                int seen = i;
                TestServer.await("request", () -> held.size() > seen);
                TestRequests.respondImmediately(held.get(i));
            }
            for (RawClient client : clients) {
                assertThat(client.receive()).isPresent();
                client.socket().close();
            }
            TestServer.await("release", () -> inFlight.usedBytes() == 0);
        }
    }

    @Test
    void idleConnectionsAndStuckFramesAreClosed() throws Exception {
        ServerConfig config = TestServer.defaultConfig().withTimeouts(Duration.ofMillis(200), Duration.ofMillis(100));
        List<RequestContext> held = Collections.synchronizedList(new ArrayList<>());
        try (TestServer server = new TestServer(config, Frames.everything(), held::add);
                RawClient idle = server.connect();
                RawClient stuck = server.connect();
                RawClient waiting = server.connect()) {
            stuck.sendRaw(new byte[] {0, 0});
            waiting.send(TestRequests.metadata(4));
            assertThat(stuck.isClosedByServer()).isTrue();
            assertThat(idle.isClosedByServer()).isTrue();
            TestServer.await("request", () -> held.size() == 1);
            TestRequests.respondImmediately(held.get(0)); // its connection is not idle
            assertThat(waiting.receive().orElseThrow().getInt()).isEqualTo(4);
            assertThat(server.violations).hasSize(1);
        }
    }

    @Test
    void idleConnectionsAreFoundAmongManyActiveOnes() throws Exception {
        ServerConfig config = TestServer.defaultConfig().withTimeouts(Duration.ofSeconds(1), Duration.ofMinutes(1));
        List<RequestContext> held = Collections.synchronizedList(new ArrayList<>());
        List<RawClient> clients = new ArrayList<>();
        try (TestServer server = new TestServer(config, Frames.everything(), held::add)) {
            try {
                for (int i = 0; i < 1200; i++) {
                    clients.add(server.connect());
                    if (i % 6 != 0) {
                        clients.get(i).send(TestRequests.metadata(i));
                    }
                }
                TestServer.await("the idle ones", () -> held.size() == 1000 && server.closed.get() == 200);
                assertThat(server.server.connectionCount()).isEqualTo(1000);
                held.forEach(TestRequests::respondImmediately);
            } finally {
                for (RawClient client : clients) {
                    client.close();
                }
            }
        }
    }

    @Test
    void connectionsBeyondTheLimitAreRejected() throws Exception {
        try (TestServer server = new TestServer(
                        TestServer.defaultConfig()
                                .withConnections(new ConnectionQuota(
                                        new ConnectionQuota.Limits(2, Integer.MAX_VALUE, Map.of()))),
                        Frames.everything(),
                        TestRequests::respondImmediately);
                RawClient first = server.connect();
                RawClient second = server.connect()) {
            first.send(TestRequests.metadata(1));
            second.send(TestRequests.metadata(2));
            assertThat(first.receive()).isPresent();
            assertThat(second.receive()).isPresent();
            try (RawClient third = server.connect()) {
                assertThat(third.isClosedByServer()).isTrue();
            }
            assertThat(server.rejected).hasValue(1);
            first.socket().close();
            TestServer.await("room", () -> server.server.connectionCount() == 1);
            try (RawClient fourth = server.connect()) {
                fourth.send(TestRequests.metadata(4));
                assertThat(fourth.receive()).isPresent();
            }
        }
    }

    @Test
    void perAddressLimitsCanChangeAtRuntime() throws Exception {
        ConnectionQuota quota = new ConnectionQuota(new ConnectionQuota.Limits(10, 0, Map.of()));
        try (TestServer server = new TestServer(
                TestServer.defaultConfig().withConnections(quota),
                Frames.everything(),
                TestRequests::respondImmediately)) {
            try (RawClient none = server.connect()) {
                assertThat(none.isClosedByServer()).isTrue();
            }
            quota.limit(new ConnectionQuota.Limits(10, 0, Map.of(InetAddress.getLoopbackAddress(), 1)));
            try (RawClient first = server.connect()) {
                first.send(TestRequests.metadata(1));
                assertThat(first.receive()).isPresent();
                try (RawClient second = server.connect()) {
                    assertThat(second.isClosedByServer()).isTrue();
                }
                first.send(TestRequests.metadata(2));
                assertThat(first.receive()).isPresent();
            }
        }
    }

    @Test
    void thousandsOfIdleConnectionsHoldNoMemory() throws Exception {
        try (TestServer server = new TestServer(TestRequests::respondImmediately)) {
            List<Socket> sockets = new ArrayList<>();
            try {
                for (int i = 0; i < 2000; i++) {
                    sockets.add(new Socket(
                            InetAddress.getLoopbackAddress(),
                            server.server.localAddress().getPort()));
                }
                TestServer.await("accepted", () -> server.opened.get() == 2000);
                try (RawClient client = server.connect()) {
                    client.send(TestRequests.metadata(1));
                    assertThat(client.receive()).isPresent();
                }
                assertThat(server.config.inFlightBytes().usedBytes()).isZero();
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
            TestServer.await("closed", () -> server.server.connectionCount() == 0);
        }
    }
}
