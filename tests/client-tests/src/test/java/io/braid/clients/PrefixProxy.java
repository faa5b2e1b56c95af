package io.braid.clients;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A reverse proxy that serves a node below {@code /ops/braid} and nothing else. Like nginx by default, it replaces {@code Host}. */
final class PrefixProxy implements AutoCloseable {
    private static final String PREFIX = "/ops/braid";
    private static final Set<String> NOT_FORWARDED = Set.of("Host", "Connection", "Content-length");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    /** @param node the host and port of the node */
    PrefixProxy(String node) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PREFIX, exchange -> forward(exchange, node));
        server.setExecutor(threads);
        server.start();
    }

    /** Returns the URL of the console, without a trailing slash. */
    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + PREFIX;
    }

    private void forward(HttpExchange exchange, String node) throws IOException {
        String target = exchange.getRequestURI().toString().substring(PREFIX.length());
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + node + target))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!NOT_FORWARDED.contains(name)) {
                request.header(name, values.get(0));
            }
        });
        try (exchange) {
            HttpResponse<InputStream> response =
                    client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            exchange.getResponseHeaders().putAll(response.headers().map());
            exchange.getResponseHeaders().remove("content-length");
            exchange.sendResponseHeaders(response.statusCode(), response.statusCode() == 304 ? -1 : 0);
            try (InputStream body = response.body()) {
                byte[] buffer = new byte[8192];
                for (int size = body.read(buffer); size >= 0; size = body.read(buffer)) {
                    exchange.getResponseBody().write(buffer, 0, size);
                    exchange.getResponseBody().flush();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
