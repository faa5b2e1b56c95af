package io.braid.broker.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.access.Caller;
import io.braid.broker.config.value.Quantities;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Request;
import io.braid.protocol.Principal;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * A request that has been matched to a route.
 *
 * @param path the values of the route's path variables
 * @param client sends Kafka requests on behalf of the caller
 * @param memory the request's share of the memory budget; an event stream keeps it until it ends
 * @param content reads the body from the connection
 * @param longPoll moves the request to the limit for long polls; its future completes if the route's response does not reach the client
 */
public record Call(
        Request request,
        Map<String, String> path,
        Query query,
        Client client,
        SharedCapacity.Lease memory,
        Supplier<CompletableFuture<ByteArrayInputStream>> content,
        Supplier<CompletableFuture<Void>> longPoll) {

    /** The path variable for a record key, whose value has one character per byte. */
    static final String KEY = "key";

    /** The path variable for the value of a header, which has the same form. */
    static final String VALUE = "value";

    /** Returns the bytes of the path variable {@code key}, or empty if the route has none. */
    public Optional<byte[]> key() {
        return Optional.ofNullable(path.get(KEY)).map(bytes -> bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the bytes of the path variable {@code value}. */
    public byte[] value() {
        return path.get(VALUE).getBytes(StandardCharsets.ISO_8859_1);
    }

    public String path(String variable) {
        return path.get(variable);
    }

    /** Returns a path variable as a non-negative integer. */
    public long number(String variable) {
        String text = path.get(variable);
        if (!text.matches("[0-9]{1,18}")) {
            throw HttpError.invalid(variable + " " + text + " is not a non-negative integer");
        }
        return Long.parseLong(text);
    }

    /** Returns this call as if its path named a topic. */
    public Call withTopic(String topic) {
        return new Call(request, Map.of("topic", topic), query, client, memory, content, longPoll);
    }

    Call withContent(Supplier<CompletableFuture<ByteArrayInputStream>> body) {
        return new Call(request, path, query, client, memory, body, longPoll);
    }

    Call withFlag(String parameter) {
        return new Call(request, path, query.withFlag(parameter), client, memory, content, longPoll);
    }

    public Caller caller() {
        return client.caller();
    }

    /** Returns the party that waits for a fair turn: the holder of a token, or else the user. */
    public Principal holder() {
        return memory.holder();
    }

    /** Returns the id after which an event stream resumes. Polyfills of {@code EventSource} send it as a parameter, and an empty id means none. */
    public Optional<String> lastEventId() {
        return request.header("last-event-id")
                .filter(id -> !id.isEmpty())
                .or(() -> query.text("lastEventId").filter(id -> !id.isEmpty()));
    }

    public Preconditions preconditions() {
        return Preconditions.of(request);
    }

    /**
     * Checks the preconditions for a resource that has no ETag, so that only {@code *} can match.
     *
     * @param resource its description in the error, such as "group billing"
     */
    public void checkPreconditions(String resource, boolean exists) {
        Preconditions conditions = preconditions();
        if (exists ? !conditions.holdFor(List.of()) : conditions.hasIfMatch()) {
            throw HttpError.preconditionFailed(
                    "precondition failed: " + resource + (exists ? " exists and has no ETag" : " does not exist"));
        }
    }

    /** Reads the body as a small JSON object. Authorize the caller first: the body is not buffered before this call. */
    public CompletableFuture<ObjectNode> body() {
        return content.get().thenApply(JsonInput::tree);
    }

    /** Like {@link #body()}, but rejects all other fields than the given ones. */
    public CompletableFuture<ObjectNode> bodyWith(String... known) {
        return content.get().thenApply(bytes -> {
            ObjectNode body = JsonInput.tree(bytes);
            expect(body, known);
            return body;
        });
    }

    /** Returns a string field of an object, or empty if it is absent or null. */
    public static Optional<String> string(JsonNode object, String field) {
        JsonNode value = object.path(field);
        if (!value.isTextual() && !value.isMissingNode() && !value.isNull()) {
            throw HttpError.invalid(field + " must be a string");
        }
        return Optional.ofNullable(value.textValue());
    }

    /** Returns an integer field of an object, between inclusive bounds. */
    public static int integer(JsonNode object, String field, int defaultValue, int min, int max) {
        if (!object.hasNonNull(field)) {
            return defaultValue;
        }
        JsonNode value = object.get(field);
        if (!value.isInt() || value.intValue() < min || value.intValue() > max) {
            throw HttpError.invalid(field + " must be an integer from " + min + " to " + max + ", not " + value);
        }
        return value.intValue();
    }

    /** Converts a string with a unit, such as 7d, to the plain number that a configuration or quota key requires. */
    public static String withoutUnit(String key, String value) {
        try {
            return Quantities.setting(key, value);
        } catch (IllegalArgumentException e) {
            throw HttpError.of(Errors.INVALID_CONFIG, key + "=" + value + ": " + e.getMessage());
        }
    }

    /** Rejects an object with unknown fields, which would otherwise be ignored silently. */
    public static void expect(JsonNode object, String... known) {
        Set<String> names = new TreeSet<>(Set.of(known));
        for (Iterator<String> given = object.fieldNames(); given.hasNext(); ) {
            String name = given.next();
            if (!names.contains(name)) {
                throw HttpError.invalid("unknown field " + name + "; valid fields: " + String.join(", ", names));
            }
        }
    }
}
