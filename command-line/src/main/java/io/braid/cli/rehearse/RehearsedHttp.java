package io.braid.cli.rehearse;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Like {@link RehearsedLoad} for the HTTP API. Concurrent clients write, append by key, and read. Blocks. */
record RehearsedHttp(String address) {
    private static final int CLIENTS = 4;
    private static final int TIMEOUT_MS = 20_000;
    private static final int KEYS_PER_ROUND = 200;
    private static final int KEYS_PER_PAGE = 50;
    private static final String TOPIC = "/v1/topics/orders";
    private static final String VALUE =
            "\"value\":{\"order\":12345,\"amount\":19.95,\"paid\":true,\"items\":[\"red\",\"small\"]}";

    /** Sends each kind of request once, so that the JVM loads its classes, and then runs the rounds. */
    void run(int rounds) {
        send("/v1/topics", Map.of(), """
                {"name":"orders","partitions":12,"settings":{"key.index":"true","key.partitioner":"murmur2"}}""");
        send("/metrics", Map.of(), null);
        exchange("first", 1);
        List<CompletableFuture<Void>> clients = IntStream.range(0, CLIENTS)
                .mapToObj(client -> CompletableFuture.runAsync(
                        () -> exchange("client" + client, rounds * KEYS_PER_ROUND),
                        task -> new Thread(task, "rehearsal").start()))
                .toList();
        clients.forEach(CompletableFuture::join);
    }

    private void exchange(String prefix, int keys) {
        for (int i = 0; i < keys; i++) {
            String key = prefix + "-" + i;
            String path = TOPIC + "/keys/" + key;
            send(TOPIC + "/records", Map.of(), record(key));
            send(TOPIC + "/records", Map.of(), "{" + VALUE + "}");
            send(path, Map.of("If-Match", send(path, Map.of(), null)), "{" + VALUE + "}");
            send(path, Map.of(), null);
            if (i % KEYS_PER_PAGE == 0) {
                String records = IntStream.range(0, 500)
                        .mapToObj(n -> record(key + "-" + n / 10))
                        .collect(Collectors.joining(",", "{\"records\":[", "]}"));
                send(TOPIC + "/records", Map.of(), records);
                send(TOPIC + "/latest", Map.of(), "{\"keys\":[\"" + key + "\",\"" + key + "-1\"]}");
                send(TOPIC + "/records?from=earliest&limit=500", Map.of(), null);
            }
        }
    }

    private static String record(String key) {
        return "{\"key\":\"" + key + "\"," + VALUE + "}";
    }

    /** Posts a body, or sends a GET if it is null. Returns the entity tag of the response, or "*". */
    private String send(String path, Map<String, String> headers, String body) {
        try {
            var call = (HttpURLConnection)
                    URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
            call.setReadTimeout(TIMEOUT_MS);
            call.setRequestProperty("Accept", "*/*");
            headers.forEach(call::setRequestProperty);
            if (body != null) {
                call.setRequestProperty("Content-Type", "application/json");
                call.setDoOutput(true);
                call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            int status = call.getResponseCode();
            try (InputStream in =
                    status < HttpURLConnection.HTTP_BAD_REQUEST ? call.getInputStream() : call.getErrorStream()) {
                // A busy machine can cause other errors, but this one means that the request is outdated.
                if (status == HttpURLConnection.HTTP_BAD_REQUEST) {
                    throw new IOException(path + ": " + new String(in.readAllBytes(), StandardCharsets.UTF_8));
                }
                in.transferTo(OutputStream.nullOutputStream());
            }
            return Objects.requireNonNullElse(call.getHeaderField("ETag"), "*");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
