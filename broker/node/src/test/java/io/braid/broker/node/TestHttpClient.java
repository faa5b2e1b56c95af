package io.braid.broker.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** A minimal client for a node's HTTP interface. */
public final class TestHttpClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client;
    private final String base;

    /** @param address host and port */
    public TestHttpClient(String address) {
        this(
                "http",
                address,
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(Duration.ofSeconds(30))
                        .build());
    }

    public TestHttpClient(String scheme, String address, HttpClient client) {
        this.client = client;
        this.base = scheme + "://" + address;
    }

    /** An HTTP response. Its JSON is a missing node if there is no body. */
    public record Reply(int status, HttpHeaders headers, String text) {
        public JsonNode json() {
            try {
                return JSON.readTree(text);
            } catch (IOException e) {
                throw new AssertionError(text, e);
            }
        }

        public String error() {
            return json().path("error").path("code").asText();
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }
    }

    public Reply get(String path, String... headers) throws IOException, InterruptedException {
        return send("GET", path, "", headers);
    }

    public Reply post(String path, String json, String... headers) throws IOException, InterruptedException {
        return send("POST", path, json, headers);
    }

    /** Sends a request with alternating header names and values. */
    public Reply send(String method, String path, String json, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = request(path, headers)
                .method(
                        method,
                        json.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        if (!json.isEmpty() && !List.of(headers).contains("content-type")) {
            request.setHeader("content-type", "application/json");
        }
        Reply reply = send(request.build());
        // A list of groups or transactions fails while any coordinator partition is loading.
        return method.equals("GET") && isLoading(reply)
                ? Waits.await("the coordinators have loaded")
                        .until(() -> send(request.build()), next -> !isLoading(next))
                : reply;
    }

    private static boolean isLoading(Reply reply) {
        return reply.status() == 503 && reply.text().contains(Errors.COORDINATOR_LOAD_IN_PROGRESS.name());
    }

    private Reply send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.headers(), response.body());
    }

    public HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return request;
    }

    public HttpClient client() {
        return client;
    }
}
