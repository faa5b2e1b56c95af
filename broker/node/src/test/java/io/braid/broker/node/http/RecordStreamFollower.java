package io.braid.broker.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.node.TestHttpClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Follows records over HTTP like a browser: reconnects whenever the stream ends, and sends the id of the last event.
 */
final class RecordStreamFollower implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PAUSE_MS = 100;

    private final TestHttpClient http;
    private final String path;
    private final List<JsonNode> records = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "follower");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private volatile String lastId;
    private volatile InputStream open = InputStream.nullInputStream();
    private volatile boolean hasStarted;
    private volatile boolean closed;

    RecordStreamFollower(TestHttpClient http, String path) {
        this(http, path, "");
    }

    /** @param lastId the id that the first request sends */
    RecordStreamFollower(TestHttpClient http, String path, String lastId) {
        this.lastId = lastId;
        this.http = http;
        this.path = path;
        thread.start();
    }

    List<JsonNode> records() {
        return records;
    }

    List<String> warnings() {
        return warnings;
    }

    String lastId() {
        return lastId;
    }

    /** Returns whether the node has reported the start position of the first stream. */
    boolean hasStarted() {
        return hasStarted;
    }

    private void run() {
        while (!closed) {
            try {
                String[] headers = lastId.isEmpty()
                        ? new String[] {"accept", "text/event-stream"}
                        : new String[] {"accept", "text/event-stream", "last-event-id", lastId};
                HttpResponse<InputStream> response = http.client()
                        .send(http.request(path, headers).build(), HttpResponse.BodyHandlers.ofInputStream());
                open = response.body();
                if (response.statusCode() == 200) {
                    read(new BufferedReader(new InputStreamReader(open, StandardCharsets.UTF_8)));
                }
                Thread.sleep(PAUSE_MS);
            } catch (IOException | UncheckedIOException e) {
                pause(); // the node is down
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void read(BufferedReader lines) throws IOException {
        String id = lastId;
        String event = "";
        String data = "";
        for (String line = lines.readLine(); line != null && !closed; line = lines.readLine()) {
            if (line.startsWith("id: ")) {
                id = line.substring(4);
            } else if (line.startsWith("event: ")) {
                event = line.substring(7);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            } else if (line.isEmpty() && !data.isEmpty()) { // ignore incomplete events
                lastId = id;
                if (event.equals("record")) {
                    records.add(JSON.readTree(data));
                } else if (event.equals("warnings")) {
                    warnings.addAll(JSON.readTree(data).findValuesAsText("code"));
                }
                hasStarted = true;
                data = "";
            }
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        thread.interrupt();
        open.close();
    }
}
