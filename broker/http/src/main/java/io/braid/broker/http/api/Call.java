package io.braid.broker.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.access.Caller;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Request;
import java.io.ByteArrayInputStream;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A request whose route is found.
 *
 * @param path the variables of the route's path
 * @param client asks the cluster in the name of whoever sent the request
 * @param memory the request's part of the memory budget; an event stream keeps it until it ends
 * @param content reads the body from the connection
 */
public record Call(
        Request request,
        Map<String, String> path,
        Query query,
        Client client,
        SharedCapacity.Lease memory,
        Supplier<CompletableFuture<ByteArrayInputStream>> content) {

    public String path(String variable) {
        return path.get(variable);
    }

    /** A whole number in the path, from 0 on. */
    public long number(String variable) {
        String text = path.get(variable);
        if (!text.matches("[0-9]{1,18}")) {
            throw Refusal.invalid(variable + " " + text + " is not a whole number");
        }
        return Long.parseLong(text);
    }

    public Caller caller() {
        return client.caller();
    }

    public Preconditions preconditions() {
        return Preconditions.of(request);
    }

    /** Reads the body as a small JSON object. Authorize the caller first: the body is not buffered before this call. */
    public CompletableFuture<ObjectNode> body() {
        return content.get().thenApply(JsonInput::tree);
    }

    /** Refuses an object with other members, which would have no effect. */
    public static void expect(JsonNode object, String... known) {
        Set<String> names = new TreeSet<>(Set.of(known));
        for (Iterator<String> given = object.fieldNames(); given.hasNext(); ) {
            String name = given.next();
            if (!names.contains(name)) {
                throw Refusal.invalid("there is no " + name + " here, but " + String.join(", ", names));
            }
        }
    }
}
