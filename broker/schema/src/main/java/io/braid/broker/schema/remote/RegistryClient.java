package io.braid.broker.schema.remote;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.SchemaId;
import io.braid.broker.schema.SchemaLimits;
import io.braid.broker.schema.SchemaSelector;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Fetches schemas and their references with blocking requests. Thread-safe. */
public record RegistryClient(NodeRuntime runtime, RegistryTransport transport) {
    /** Signals that no instance of the registry responded. */
    static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreachableException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Returns the id of the selected schema. {@code topicSubject} applies if the selector names no subject. */
    public int idOf(SchemaSelector selector, String topicSubject) throws IOException {
        return selector.id() > 0
                ? selector.id()
                : new Lookup()
                        .version(selector.subject().orElse(topicSubject), selector.version(), "subject")
                        .path("id")
                        .asInt();
    }

    public ParsedSchema fetchForEncoding(int id) throws IOException {
        return fetch(new SchemaId(id, Optional.empty()), true).parsed();
    }

    /** Fetches and parses a schema. Decoding JSON needs no references, because the payload describes itself. */
    SchemaCache.Schema fetch(SchemaId id, boolean forEncoding) throws IOException {
        Lookup lookup = new Lookup();
        JsonNode schema = lookup.get(id.path(), "schema " + id);
        String type = schema.path("schemaType").asText("AVRO");
        if (forEncoding || !type.equals("JSON")) {
            lookup.addReferences(schema);
        }
        try {
            ParsedSchema parsed = SchemaFormat.named(type)
                    .orElseThrow(() -> new SchemaException("its type is not AVRO, PROTOBUF or JSON"))
                    .parseStored(schema.get("schema").asText(), lookup.references);
            return new SchemaCache.Schema(parsed, Math.max(lookup.sizeBytes, parsed.sizeBytes()));
        } catch (SchemaException e) {
            throw new SchemaException("cannot parse the schema: " + e.getMessage(), e);
        }
    }

    /** Returns the subjects that have a schema, including soft-deleted ones. */
    List<String> subjectsOf(SchemaId id) throws IOException {
        Lookup lookup = new Lookup();
        List<Integer> numbers = new ArrayList<>();
        if (id.guid().isEmpty()) {
            numbers.add(id.number());
        } else {
            for (JsonNode use : lookup.list(id.path() + "/ids", "schema " + id)) {
                if (use.path("context").asText(".").equals(".")) { // other contexts number their schemas separately
                    numbers.add(use.path("id").asInt());
                }
            }
        }
        List<String> subjects = new ArrayList<>();
        for (int number : numbers) {
            lookup.list(new SchemaId(number, Optional.empty()).path() + "/subjects?deleted=true", "schema " + id)
                    .forEach(subject -> subjects.add(subject.asText()));
        }
        return subjects;
    }

    /** The requests for one schema, which share a deadline and a size limit. */
    private final class Lookup {
        private final long deadlineNs = runtime.nowNs() + transport.timeout().toNanos();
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
                JsonNode referenced = version(subject, number, "the referenced subject");
                addReferences(referenced);
                references.put(name, referenced.get("schema").asText());
            }
        }

        JsonNode version(String subject, int number, String role) throws IOException {
            String version = number < 0 ? "latest" : Integer.toString(number);
            // A soft-deleted schema remains readable by id, and so must its soft-deleted references.
            String path = RegistryTransport.versionsPath(subject) + "/" + version
                    + (requested.isEmpty() || number < 0 ? "" : "?deleted=true");
            return get(path, (number < 0 ? "" : "version " + version + " of ") + role + " " + subject);
        }

        JsonNode get(String path, String what) throws IOException {
            return parse(request(path), what);
        }

        JsonNode list(String path, String what) throws IOException {
            RegistryTransport.Reply reply = request(path);
            if (reply.status() != HttpURLConnection.HTTP_OK) {
                throw rejection(reply.status(), what);
            }
            sizeBytes += reply.body().length;
            JsonNode list = reply.json();
            if (sizeBytes > SchemaLimits.MAX_SCHEMA_BYTES || !list.isArray()) {
                throw new SchemaException("the subjects of " + what
                        + " are invalid or too many, so decoding requires DESCRIBE permission on all topics");
            }
            return list;
        }

        private RegistryTransport.Reply request(String path) throws IOException {
            try {
                return transport.get(path, deadlineNs, SchemaLimits.MAX_SCHEMA_BYTES - sizeBytes);
            } catch (IOException e) {
                throw new UnreachableException(e.getMessage(), e);
            }
        }

        private JsonNode parse(RegistryTransport.Reply reply, String what) throws IOException {
            if (reply.status() != HttpURLConnection.HTTP_OK) {
                // Only the built-in registry's transport returns the body of an error.
                JsonNode message = reply.json().path("message");
                throw message.isTextual() && reply.status() != HttpURLConnection.HTTP_NOT_FOUND
                        ? new SchemaException(message.asText())
                        : rejection(reply.status(), what);
            }
            sizeBytes += reply.body().length;
            if (sizeBytes > SchemaLimits.MAX_SCHEMA_BYTES) {
                throw new SchemaException(
                        "the schema and its references exceed " + SchemaLimits.MAX_SCHEMA_BYTES + " bytes");
            }
            JsonNode response = reply.json();
            if (!response.path("schema").isTextual()) {
                throw new SchemaException(
                        "the response for " + what + " holds no schema; check the URL of the schema registry");
            }
            return response;
        }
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
