package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.segment;
import static io.braid.broker.schema.remote.RegistryTransport.versionsPath;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.braid.broker.schema.remote.RegistryTransport;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Calls a registry's REST API, and retries while the registry is overloaded or has no leader. Blocks. */
record RegistryApi(Sender sender) {
    private static final int ATTEMPTS = 6;
    private static final long FIRST_BACKOFF_MS = 100;

    interface Sender {
        RegistryTransport.Reply send(String method, String path, String json) throws IOException;
    }

    /** An error that affects only one request, unlike a failure to reach the registry. */
    static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;
        private final int status;

        RejectedException(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    JsonNode get(String path) throws IOException {
        return send("GET", path, "");
    }

    /** Returns a missing node if the resource does not exist. */
    JsonNode find(String path) throws IOException {
        try {
            return get(path);
        } catch (RejectedException e) {
            if (e.status != 404) {
                throw e;
            }
            return MissingNode.getInstance();
        }
    }

    NavigableSet<Integer> versions(String subject, boolean withDeleted) throws IOException {
        return find(versionsPath(subject) + "?deleted=" + withDeleted)
                .valueStream()
                .map(JsonNode::asInt)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the latest version, or a numbered one even if it is soft-deleted. */
    JsonNode version(String subject, String version) throws IOException {
        return get(versionsPath(subject) + "/" + segment(version) + "?deleted=" + version.matches("[0-9]+"));
    }

    JsonNode send(String method, String path, String json) throws IOException {
        for (int attempt = 1; ; attempt++) {
            RegistryTransport.Reply reply = sender.send(method, path, json);
            JsonNode body = reply.json();
            if (reply.status() == 200 && !body.isMissingNode()) {
                return body;
            }
            if (attempt == ATTEMPTS || (reply.status() < 500 && reply.status() != 429)) {
                String problem = reply.status() == 200 ? "invalid JSON" : "HTTP " + reply.status();
                throw new RejectedException(
                        reply.status(), body.path("message").asText(method + " " + path + " returned " + problem));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(FIRST_BACKOFF_MS << (attempt - 1)));
        }
    }
}
