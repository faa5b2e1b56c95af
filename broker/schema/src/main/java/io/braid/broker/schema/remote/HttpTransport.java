package io.braid.broker.schema.remote;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/**
 * Reaches an external registry. It contacts only the configured URLs and follows no redirects, so neither a
 * record nor a response can send it, or its credentials, elsewhere. Thread-safe.
 */
public final class HttpTransport implements RegistryTransport {
    private final NodeRuntime runtime;
    private final RegistryConfig config;
    private volatile int preferred; // the index of the URL that responded last

    public HttpTransport(NodeRuntime runtime, RegistryConfig config) {
        this.runtime = runtime;
        this.config = config;
    }

    @Override
    public Duration timeout() {
        return config.timeout();
    }

    /** Tries each instance in turn, and gives each an equal share of the remaining time. */
    @Override
    public Reply get(String path, long deadlineNs, int maxBytes) throws IOException {
        int count = config.urls().size();
        int first = preferred;
        IOException failure = null;
        Reply reply = null;
        for (int tried = 0; tried < count; tried++) {
            int index = (first + tried) % count;
            long untilNs = runtime.nowNs() + (deadlineNs - runtime.nowNs()) / (count - tried);
            try {
                reply = request(config.urls().get(index), path, untilNs, maxBytes);
                if (reply.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                    preferred = index;
                    break;
                }
            } catch (IOException e) {
                failure = failure == null ? unreachable(e) : failure;
            }
        }
        if (reply == null) {
            throw failure;
        }
        return reply;
    }

    /** Sends one request, and stops reading the response just beyond {@code maxBytes}. */
    private Reply request(URI base, String path, long untilNs, int maxBytes) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(base.toString().replaceFirst("/+$", "") + path)
                        .toURL()
                        .openConnection();
        try {
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(remainingMs(untilNs));
            connection.setReadTimeout(remainingMs(untilNs));
            connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            if (!config.userInfo().isEmpty()) {
                byte[] credentials = config.userInfo().getBytes(StandardCharsets.UTF_8);
                connection.setRequestProperty(
                        "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
            }
            int status = connection.getResponseCode();
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            if (status == HttpURLConnection.HTTP_OK) {
                InputStream in = connection.getInputStream();
                byte[] chunk = new byte[8192];
                for (int read = in.read(chunk); read >= 0 && body.size() <= maxBytes; read = in.read(chunk)) {
                    body.write(chunk, 0, read);
                    int unused = remainingMs(untilNs);
                }
            }
            return new Reply(status, body.toByteArray());
        } finally {
            connection.disconnect();
        }
    }

    private int remainingMs(long untilNs) throws SocketTimeoutException {
        long ms = TimeUnit.NANOSECONDS.toMillis(untilNs - runtime.nowNs());
        if (ms <= 0) {
            throw new SocketTimeoutException();
        }
        return (int) ms;
    }

    private IOException unreachable(IOException e) {
        String cause = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
        return new IOException(
                e instanceof SocketTimeoutException
                        ? "the schema registry did not respond within "
                                + config.timeout().toMillis()
                                + " ms; check the registry, or raise schema.registry.timeout.ms"
                        : "cannot reach the schema registry (" + cause + "); check schema.registry.url",
                e);
    }
}
