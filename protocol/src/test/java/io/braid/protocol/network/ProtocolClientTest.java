package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtocolClientTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private static void echo(RequestContext request) {
        ByteBuffer payload = ((EchoMessage) request.body()).payload;
        byte[] copy = new byte[payload.remaining()];
        payload.get(copy);
        request.reply(EchoMessage.of(copy));
    }

    private static TestServer server(RequestHandler handler) throws IOException {
        return new TestServer(TestServer.defaultConfig(), EchoMessage.CATALOG, handler);
    }

    private static ProtocolClient connect(TestServer server) throws Exception {
        return ProtocolClient.connect(
                        "127.0.0.1", server.server.localAddress().getPort(), EchoMessage.CATALOG, server.group)
                .get(60, TimeUnit.SECONDS);
    }

    private static CompletableFuture<ApiMessage> send(ProtocolClient client, byte[] payload) {
        return client.send(EchoMessage.KEY, (short) 1, EchoMessage.of(payload), LONG);
    }

    private static byte[] payload(int i) {
        byte[] payload = new byte[(i * 37) % 40_000];
        Arrays.fill(payload, (byte) i);
        return payload;
    }

    @Test
    void silentNameServerDoesNotBlockTheEventLoop() throws Exception {
        CompletableFuture<Void> responds = new CompletableFuture<>();
        EventLoopGroup loop = NodeRuntime.SYSTEM
                .withNames(host -> {
                    if (host.equals("silent.invalid")) {
                        responds.join();
                        throw new UnknownHostException(host);
                    }
                    return List.of(InetAddress.getLoopbackAddress());
                })
                .eventLoops("only", 1);
        try (TestServer server = server(ProtocolClientTest::echo)) {
            int port = server.server.localAddress().getPort();
            CompletableFuture<ProtocolClient> silent = CompletableFuture.completedFuture("silent.invalid")
                    .thenComposeAsync(host -> ProtocolClient.connect(host, port, EchoMessage.CATALOG, loop), loop);

            try (ProtocolClient other = ProtocolClient.connect("other.invalid", port, EchoMessage.CATALOG, loop)
                    .get(60, TimeUnit.SECONDS)) {
                assertThat(send(other, new byte[1])).succeedsWithin(LONG);
            }

            responds.complete(null);
            assertThatThrownBy(() -> silent.get(60, TimeUnit.SECONDS))
                    .hasMessageContaining("cannot connect to silent.invalid:" + port)
                    .hasRootCauseInstanceOf(UnknownHostException.class);
        } finally {
            responds.complete(null);
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void triesEachAddressOfAHost() throws Exception {
        InetAddress live = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress dead = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetAddress alsoDead = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
        EventLoopGroup loop = NodeRuntime.SYSTEM
                .withNames(host -> host.equals("up.invalid") ? List.of(dead, alsoDead, live) : List.of(dead, alsoDead))
                .eventLoops("only", 1);
        try (TestServer server = server(ProtocolClientTest::echo)) {
            int port = server.server.localAddress().getPort();
            try (ProtocolClient client = ProtocolClient.connect("up.invalid", port, EchoMessage.CATALOG, loop)
                    .get(60, TimeUnit.SECONDS)) {
                assertThat(send(client, new byte[1])).succeedsWithin(LONG);
            }

            assertThatThrownBy(() -> ProtocolClient.connect("down.invalid", port, EchoMessage.CATALOG, loop)
                            .get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageContainingAll("cannot connect to down.invalid:" + port, "127.0.0.2");
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void unorderedResponsesDoNotWaitAndMatchTheirRequests() throws Exception {
        BlockingQueue<RequestContext> held = new LinkedBlockingQueue<>();
        byte[] heldInOrder = {8};
        byte[] heldLoose = {9};
        try (TestServer server = server(request -> {
                    byte first = ((EchoMessage) request.body()).payload.get(0);
                    if (first >= 8) {
                        held.add(request);
                    } else {
                        echo(request);
                    }
                });
                ProtocolClient client = connect(server)) {
            short version = 1;
            CompletableFuture<ApiMessage> ordered =
                    client.send(EchoMessage.KEY, version, EchoMessage.of(heldInOrder), LONG);
            CompletableFuture<ApiMessage> loose =
                    client.send(EchoMessage.UNORDERED_KEY, version, EchoMessage.of(heldLoose), LONG);
            List<CompletableFuture<ApiMessage>> quick = new ArrayList<>();
            for (int i = 0; i < 100; i++) { // more than the connection's in-flight limit
                quick.add(client.send(
                        EchoMessage.UNORDERED_KEY, version, EchoMessage.of(new byte[] {1, (byte) i}), LONG));
            }
            for (int i = 0; i < quick.size(); i++) {
                assertThat(((EchoMessage) quick.get(i).get(60, TimeUnit.SECONDS)).payload)
                        .isEqualTo(ByteBuffer.wrap(new byte[] {1, (byte) i}));
            }
            assertThat(ordered).isNotDone();
            assertThat(loose).isNotDone();
            RequestContext first = held.take();
            echo(held.take());
            assertThat(((EchoMessage) loose.get(60, TimeUnit.SECONDS)).payload).isEqualTo(ByteBuffer.wrap(heldLoose));
            echo(first);
            assertThat(((EchoMessage) ordered.get(60, TimeUnit.SECONDS)).payload)
                    .isEqualTo(ByteBuffer.wrap(heldInOrder));
        }
    }

    @Test
    void unorderedRequestsFailWithTheirConnection() throws Exception {
        BlockingQueue<RequestContext> held = new LinkedBlockingQueue<>();
        try (TestServer server = server(held::add);
                ProtocolClient client = connect(server)) {
            CompletableFuture<ApiMessage> loose =
                    client.send(EchoMessage.UNORDERED_KEY, (short) 1, EchoMessage.of(new byte[1]), LONG);
            held.take().close("enough");
            assertThatThrownBy(() -> loose.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void responsesMatchRequestsFromManyThreads() throws Exception {
        try (TestServer server = server(ProtocolClientTest::echo);
                ProtocolClient client = connect(server)) {
            List<Thread> threads = new ArrayList<>();
            AtomicInteger right = new AtomicInteger();
            for (int t = 0; t < 4; t++) {
                int thread = t;
                threads.add(new Thread(() -> {
                    for (int i = 0; i < 200; i++) {
                        byte[] sent = payload(thread * 1000 + i);
                        ByteBuffer response = ((EchoMessage) send(client, sent).join()).payload;
                        right.addAndGet(response.equals(ByteBuffer.wrap(sent)) ? 1 : 0);
                    }
                }));
            }
            threads.forEach(Thread::start);
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(right).hasValue(800);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.BYTES, 200 << 20})
    void truncatedOrOversizedResponseIsNotReportedAsALostConnection(int frameBytes) throws Exception {
        try (TestServer loops = server(request -> {});
                ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ProtocolClient client = ProtocolClient.connect(
                                "127.0.0.1", listener.getLocalPort(), EchoMessage.CATALOG, loops.group)
                        .get(60, TimeUnit.SECONDS);
                Socket accepted = listener.accept()) {
            CompletableFuture<ApiMessage> response = send(client, payload(1));
            assertThat(accepted.getInputStream().read()).isNotNegative();
            accepted.getOutputStream()
                    .write(ByteBuffer.allocate(2 * Integer.BYTES)
                            .putInt(frameBytes)
                            .array());

            assertThatThrownBy(() -> response.get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(UnreadableResponseException.class);
        }
    }

    @Test
    void requestsArePipelined() throws Exception {
        BlockingQueue<RequestContext> requests = new LinkedBlockingQueue<>();
        try (TestServer server = server(requests::add);
                ProtocolClient client = connect(server)) {
            List<CompletableFuture<ApiMessage>> responses = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                responses.add(send(client, payload(i)));
            }
            for (int i = 0; i < 50; i++) {
                echo(requests.poll(8, TimeUnit.SECONDS));
            }
            for (int i = 0; i < 50; i++) {
                assertThat(((EchoMessage) responses.get(i).get(60, TimeUnit.SECONDS)).payload)
                        .isEqualTo(ByteBuffer.wrap(payload(i)));
            }
        }
    }

    @Test
    void leasedResponseIsValidUntilReleased() throws Exception {
        try (TestServer server = server(ProtocolClientTest::echo);
                ProtocolClient client = connect(server)) {
            List<LeasedResponse> held = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                held.add(client.sendLeased(EchoMessage.KEY, (short) 1, EchoMessage.of(payload(i)), LONG)
                        .get(60, TimeUnit.SECONDS));
            }
            for (int i = 0; i < 50; i++) {
                ByteBuffer response = ((EchoMessage) held.get(i).body()).payload;
                assertThat(response.isDirect()).isTrue();
                assertThat(response).isEqualTo(ByteBuffer.wrap(payload(i)));
                held.get(i).release();
            }
        }
    }

    @Test
    void lateResponseIsDroppedAndTheConnectionStaysOpen() throws Exception {
        BlockingQueue<RequestContext> requests = new LinkedBlockingQueue<>();
        try (TestServer server = server(requests::add);
                ProtocolClient client = connect(server)) {
            CompletableFuture<ApiMessage> late =
                    client.send(EchoMessage.KEY, (short) 0, EchoMessage.of(payload(1)), Duration.ofMillis(20));
            assertThatThrownBy(() -> late.get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("ECHO");
            CompletableFuture<ApiMessage> next = send(client, payload(2));
            echo(requests.take());
            echo(requests.take());
            assertThat(((EchoMessage) next.get(60, TimeUnit.SECONDS)).payload).isEqualTo(ByteBuffer.wrap(payload(2)));
        }
    }

    @Test
    void requestsWithoutResponsesCanBeInterleaved() throws Exception {
        BlockingQueue<Integer> silent = new LinkedBlockingQueue<>();
        RequestHandler handler = request -> {
            int size = ((EchoMessage) request.body()).payload.remaining();
            if (size % 2 == 1) {
                silent.add(size);
                request.replyNothing();
            } else {
                echo(request);
            }
        };
        try (TestServer server = server(handler);
                ProtocolClient client = connect(server)) {
            for (int i = 0; i < 20; i += 2) {
                CompletableFuture<ApiMessage> unanswered =
                        client.sendWithoutResponse(EchoMessage.KEY, (short) 1, EchoMessage.of(new byte[i + 1]), LONG);
                CompletableFuture<ApiMessage> responded = send(client, new byte[i]);
                assertThat(((EchoMessage) responded.get(60, TimeUnit.SECONDS)).payload.remaining())
                        .isEqualTo(i);
                assertThat(unanswered).isCompleted();
            }
            assertThat(silent).containsExactly(1, 3, 5, 7, 9, 11, 13, 15, 17, 19);
        }
    }

    @Test
    void disconnectFailsPendingAndLaterRequests() throws Exception {
        BlockingQueue<RequestContext> requests = new LinkedBlockingQueue<>();
        try (TestServer server = server(requests::add);
                ProtocolClient client = connect(server)) {
            CompletableFuture<Void> closed = new CompletableFuture<>();
            client.onClose(() -> closed.complete(null));
            CompletableFuture<ApiMessage> waiting = send(client, payload(1));
            requests.take().close("test");
            assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
            closed.get(60, TimeUnit.SECONDS);
            assertThat(client.isOpen()).isFalse();
            assertThatThrownBy(() -> send(client, payload(2)).get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IOException.class);
            assertThatThrownBy(() -> client.sendWithoutResponse(
                                    EchoMessage.KEY, (short) 1, EchoMessage.of(payload(3)), LONG)
                            .get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void closeFailsPendingRequests() throws Exception {
        try (TestServer server = server(request -> {})) {
            ProtocolClient client = connect(server);
            CompletableFuture<ApiMessage> waiting = send(client, payload(1));
            client.close();
            assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void unsupportedOrUnencodableRequestIsNotSent() throws Exception {
        try (TestServer server = server(ProtocolClientTest::echo);
                ProtocolClient client = connect(server)) {
            assertThatThrownBy(() -> client.send((short) 3, (short) 1, new EchoMessage(), LONG)
                            .get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> client.send(EchoMessage.KEY, (short) 2, new EchoMessage(), LONG)
                            .get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IllegalArgumentException.class);
            assertThat(send(client, payload(3)).get(60, TimeUnit.SECONDS)).isNotNull();
        }
    }

    @Test
    void unreachableServerIsNamed() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (TestServer server = server(ProtocolClientTest::echo)) {
            assertThatThrownBy(() -> ProtocolClient.connect("127.0.0.1", port, EchoMessage.CATALOG, server.group)
                            .get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.1:" + port);
        }
    }

    @Test
    void garbageFromTheServerEndsTheConnection() throws Exception {
        byte[][] responses = {
            {0, 0, 0, 4, 0, 0, 0, 99}, // wrong correlation id
            {0, 0, 0, 2, 0, 0}, // too short for a correlation id
            {-1, -1, -1, -1},
            {0, 0, 0, 6, 0, 0, 0, 0, 0, 0}, // truncated body
        };
        for (byte[] response : responses) {
            try (TestServer loops = server(ProtocolClientTest::echo);
                    ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    ProtocolClient client = ProtocolClient.connect(
                                    "127.0.0.1", peer.getLocalPort(), EchoMessage.CATALOG, loops.group)
                            .get(60, TimeUnit.SECONDS);
                    Socket accepted = peer.accept()) {
                CompletableFuture<ApiMessage> waiting = send(client, payload(1));
                accepted.getOutputStream().write(response);
                assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
                assertThat(client.isOpen()).isFalse();
            }
        }
    }

    @Test
    void requestNeedsNoSocket() {
        List<ApiMessage> responses = new ArrayList<>();
        ReplySink sink = new ReplySink() {
            @Override
            public void reply(RequestContext request, ApiMessage response) {
                responses.add(response);
            }

            @Override
            public void replyNothing(RequestContext request) {}

            @Override
            public void close(RequestContext request, String reason) {}
        };
        ConnectionState local = new ConnectionState(
                NodeRuntime.SYSTEM,
                1,
                "IN-PROCESS",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Principal.ANONYMOUS);
        echo(new RequestContext(local, EchoMessage.KEY, (short) 1, "me", EchoMessage.of(payload(5)), sink));
        assertThat(responses).hasSize(1);
    }
}
