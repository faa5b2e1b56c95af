package io.braid.broker.node;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A JWKS server on the loopback interface. Responds with status 503 until it has keys. */
public final class TestKeyServer implements AutoCloseable {
    private final HttpServer server;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile String keys = "";
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    public TestKeyServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        resumed.join();
        byte[] body = keys.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(body.length == 0 ? 503 : 200, 0);
            exchange.getResponseBody().write(body);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/keys";
    }

    /** Replaces the keys; an empty string makes the server fail. */
    public void publish(String keySet) {
        keys = keySet;
    }

    public int requests() {
        return requests.get();
    }

    /** Holds back responses until {@link #resume}. */
    public void pause() {
        resumed = new CompletableFuture<>();
    }

    public void resume() {
        resumed.complete(null);
    }

    @Override
    public void close() {
        resume();
        server.stop(0);
    }
}
