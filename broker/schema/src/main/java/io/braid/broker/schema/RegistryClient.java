package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Fetches schemas with blocking requests. It contacts only the configured URLs and follows no redirects, so neither a
 * record nor a response can send it, or its credentials, elsewhere. Thread-safe.
 */
final class RegistryClient {
    /** Signals that no instance of the registry responded. */
    static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreachableException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private static final ObjectMapper JSON = new ObjectMapper();

    private final NodeRuntime runtime;
    private final RegistryConfig config;
    private volatile int preferred; // the index of the URL that responded last

    RegistryClient(NodeRuntime runtime, RegistryConfig config) {
        this.runtime = runtime;
        this.config = config;
    }

    /** Fetches a schema with its references. */
    SchemaText fetch(SchemaId id) throws IOException {
        Lookup lookup = new Lookup();
        JsonNode schema = lookup.get(id.path(), "schema " + id);
        String type = schema.hasNonNull("schemaType") ? schema.get("schemaType").asText() : "AVRO";
        if (!type.equals("JSON")) { // a JSON payload describes itself
            lookup.addReferences(schema);
        }
        return new SchemaText(type, schema.get("schema").asText(), lookup.references, lookup.sizeBytes);
    }

    /** The requests for one schema, which share a deadline and a size limit. */
    private final class Lookup {
        private final long deadlineNs = runtime.nowNs() + config.timeout().toNanos();
        private final Set<String> requested = new HashSet<>();
        private final Map<String, String> references = new LinkedHashMap<>();
        private int sizeBytes;

        void addReferences(JsonNode schema) throws IOException {
            for (JsonNode reference : schema.path("references")) {
                String name = reference.path("name").asText();
                if (!requested.add(name)) {
                    continue;
                }
                if (requested.size() > SchemaLimits.MAX_REFERENCES) {
                    throw new SchemaException(
                            "the schema has more than " + SchemaLimits.MAX_REFERENCES + " references");
                }
                String subject = reference.path("subject").asText();
                int number = reference.path("version").asInt(-1);
                String version = number < 0 ? "latest" : Integer.toString(number);
                String path = "/subjects/"
                        + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20") + "/versions/"
                        + version;
                JsonNode referenced = get(path, "version " + version + " of the referenced subject " + subject);
                addReferences(referenced);
                references.put(name, referenced.get("schema").asText());
            }
        }

        /** Tries each instance in turn, and gives each an equal share of the remaining time. */
        JsonNode get(String path, String what) throws IOException {
            int count = config.urls().size();
            int first = preferred;
            IOException failure = null;
            for (int tried = 0; tried < count; tried++) {
                int index = (first + tried) % count;
                long untilNs = runtime.nowNs() + (deadlineNs - runtime.nowNs()) / (count - tried);
                Reply reply;
                try {
                    reply = request(config.urls().get(index), path, untilNs, SchemaLimits.MAX_SCHEMA_BYTES - sizeBytes);
                } catch (IOException e) {
                    failure = failure == null ? unreachable(e) : failure;
                    continue;
                }
                if (reply.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                    preferred = index;
                    return parse(reply, what);
                }
                failure = rejection(reply.status(), what);
            }
            throw failure;
        }

        private JsonNode parse(Reply reply, String what) throws IOException {
            if (reply.status() != HttpURLConnection.HTTP_OK) {
                throw rejection(reply.status(), what);
            }
            sizeBytes += reply.body().size();
            if (sizeBytes > SchemaLimits.MAX_SCHEMA_BYTES) {
                throw new SchemaException(
                        "the schema and its references exceed " + SchemaLimits.MAX_SCHEMA_BYTES + " bytes");
            }
            String problem = "the response for " + what + " holds no schema; check the URL of the schema registry";
            try {
                JsonNode response = JSON.readTree(reply.body().toByteArray());
                if (!response.path("schema").isTextual()) {
                    throw new SchemaException(problem);
                }
                return response;
            } catch (JsonProcessingException e) {
                throw new SchemaException(problem, e);
            }
        }
    }

    private record Reply(int status, ByteArrayOutputStream body) {}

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
            Reply reply = new Reply(connection.getResponseCode(), new ByteArrayOutputStream());
            if (reply.status() == HttpURLConnection.HTTP_OK) {
                InputStream in = connection.getInputStream();
                byte[] chunk = new byte[8192];
                for (int read = in.read(chunk); read >= 0 && reply.body().size() <= maxBytes; read = in.read(chunk)) {
                    reply.body().write(chunk, 0, read);
                    int unused = remainingMs(untilNs);
                }
            }
            return reply;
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

    private UnreachableException unreachable(IOException e) {
        String cause = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
        return new UnreachableException(
                e instanceof SocketTimeoutException
                        ? "the schema registry did not respond within "
                                + config.timeout().toMillis()
                                + " ms; check the registry, or raise schema.registry.timeout.ms"
                        : "cannot reach the schema registry (" + cause + "); check schema.registry.url",
                e);
    }

    private static SchemaException rejection(int status, String what) {
        return new SchemaException(
                switch (status) {
                    case HttpURLConnection.HTTP_NOT_FOUND -> "the schema registry does not have " + what;
                    case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
                        "the schema registry denied access to " + what + " (HTTP " + status
                                + "); check schema.registry.basic.auth.user.info";
                    default ->
                        "the schema registry responded with HTTP " + status + " for " + what
                                + (status / 100 == 3 ? "; set schema.registry.url to the target of the redirect" : "");
                });
    }
}
