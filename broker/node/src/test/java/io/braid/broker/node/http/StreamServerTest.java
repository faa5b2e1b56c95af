package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.braid.broker.http.ApplicationServer;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.node.Limit;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the limits on connections, with a service that admits only the path /v1/admit, and never ends a request by itself. */
class StreamServerTest {
    private final BlockingQueue<Exchange> exchanges = new LinkedBlockingQueue<>();
    private final ApplicationServer server =
            new ApplicationServer(NodeRuntime.SYSTEM, 1, 64 << 10, new DescriptorBudget());
    private final List<Socket> sockets = new ArrayList<>();
    private InetSocketAddress address;

    @BeforeEach
    void bind() throws IOException {
        address = server.bind(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                exchange -> {
                    if (exchange.request().path().equals("/v1/admit")) {
                        exchange.admit();
                    }
                    exchanges.add(exchange);
                },
                ListenerSecurity.NONE,
                NetworkListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket send(String bytes) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    /** Opens an HTTP/2 connection with prior knowledge, and sends GET requests. It does not acknowledge the server's settings. */
    private Socket sendHttp2(String path, int requests) throws IOException {
        return sendHeaders("\202\206\1\1x\4" + (char) path.length() + path, requests);
    }

    private Socket sendHeaders(String headers, int requests) throws IOException {
        StringBuilder frames = new StringBuilder("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
        for (int id = 1; id < 2 * requests; id += 2) {
            frames.append(
                    "\0\0" + (char) headers.length() + "\1\5\0\0" + (char) (id >> 8) + (char) (id & 0xFF) + headers);
        }
        return send(frames.toString());
    }

    private static void readUntil(Socket socket, String expected) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(expected) < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).isNotNegative();
            text.append((char) next);
        }
    }

    @Test
    void http2RequestWithoutAMethodIsMalformed() throws Exception {
        readUntil(sendHeaders("\206\1\1x\204", 1), "malformed HTTP request");

        assertThat(exchanges).isEmpty();
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Stream listener: connections without an authenticated request",
            value = 20,
            unit = "% in addition to the listener's memory",
            error = "the oldest connection of the busiest address is closed")
    void idleConnectionsEvictOnlyEachOther() throws Exception {
        List<Socket> admitted = List.of(send("GET /v1/admit HTTP/1.1\r\nhost: x\r\n\r\n"), sendHttp2("/v1/admit", 1));
        List<Exchange> waiting = List.of(exchanges.take(), exchanges.take());
        Socket oldest = send("");

        sendHttp2("/", 100);
        for (int i = 0; i < 10; i++) {
            send("GET / HTTP/1.1\r\nunfinished: " + "x".repeat(10_000));
        }

        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
        await().until(() -> server.connectionCount() <= 4);
        waiting.forEach(exchange -> exchange.respond(Response.json(Map.of("alive", true))));
        for (Socket socket : admitted) {
            readUntil(socket, "alive");
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Concurrent requests on one HTTP/2 connection",
            value = HttpLimits.MAX_HTTP2_STREAMS,
            unit = "requests",
            error = "REFUSED_STREAM")
    void excessStreamsAreRefused() throws Exception {
        readUntil(sendHttp2("/v1/admit", HttpLimits.MAX_HTTP2_STREAMS + 1), "\0\0\4\3\0"); // RST_STREAM

        assertThat(exchanges).hasSize(HttpLimits.MAX_HTTP2_STREAMS);
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Unread control frames on one HTTP/2 connection",
            value = HttpLimits.MAX_UNSENT_CONTROL_FRAMES,
            unit = "frames",
            error = "the connection is closed")
    void unreadControlFramesCloseOnlyTheirConnection() throws Exception {
        Socket other = sendHttp2("/v1/admit", 1);
        Exchange waiting = exchanges.take();
        Socket stalled = sendHttp2("/v1/admit", 1);
        byte[] pings = "\0\0\10\6\0\0\0\0\0pingpong".repeat(1000).getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 4000; i++) { // exceeds the buffers of both sockets
                        stalled.getOutputStream().write(pings);
                    }
                })
                .isInstanceOf(IOException.class);

        waiting.respond(Response.json(Map.of("alive", true)));
        readUntil(other, "alive");
    }

    @Test
    void rejectsAnotherTransferCodingAndAMissingHost() throws Exception {
        readUntil(
                send("POST /v1/admit HTTP/1.1\r\nhost: x\r\ntransfer-encoding: gzip, chunked\r\n\r\n"),
                "HTTP/1.1 501 ");
        readUntil(send("GET /v1/admit HTTP/1.1\r\n\r\n"), "the Host header is missing");

        assertThat(exchanges).isEmpty();
    }

    @Test
    void halfClosedConnectionGetsItsResponses() throws Exception {
        Socket client = send("GET /v1/admit HTTP/1.1\r\nhost: x\r\n\r\n");
        client.shutdownOutput();
        Exchange waiting = exchanges.take();
        readUntil(send("malformed\r\n\r\n"), " 400 "); // the event loop has read both connections

        waiting.respond(Response.json(Map.of("alive", true)));

        assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                .contains("alive");
    }

    @Test
    void onlyAReconnectingReaderIsSparedATemporaryError() throws Exception {
        Map<String, String> responses = Map.of(
                "?key=a HTTP/1.1\r\naccept: text/event-stream\r\nlast-event-id: 0:1", "\nretry: 3000\n\n",
                "?live=sse&lastEventId=1 HTTP/1.1", "\nretry: 3000\n\n",
                "?key=a HTTP/1.1\r\naccept: text/event-stream", "HTTP/1.1 503 ",
                "?key=a HTTP/1.1\r\nlast-event-id: 0:1", "HTTP/1.1 503 ");
        for (var expected : responses.entrySet()) {
            Socket client = send("GET /v1/records" + expected.getKey() + "\r\nhost: x\r\n\r\n");
            exchanges
                    .take()
                    .respond(Response.empty(HttpResponseStatus.SERVICE_UNAVAILABLE)
                            .with("retry-after", "3"));
            readUntil(client, expected.getValue());
        }
    }

    @Test
    void stopSendsGoAway() throws Exception {
        Socket client = sendHttp2("/v1/admit", 1);
        exchanges.take();

        server.close();

        readUntil(client, "\0\0\10\7\0\0\0\0\0\0\0\0\1\0\0\0\0"); // last stream 1, NO_ERROR
    }
}
