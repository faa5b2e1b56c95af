package io.braid.broker.schema.remote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends blocking GET requests to a schema registry. Thread-safe. */
public interface RegistryTransport {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Reply(int status, byte[] body) {
        /** Returns a missing node if the body is not JSON. */
        public JsonNode json() {
            try {
                return Mapper.INSTANCE.readTree(body);
            } catch (IOException e) {
                return MissingNode.getInstance();
            }
        }

        /** Defers loading data binding, which would slow down commands that need no schema. */
        private static final class Mapper {
            static final ObjectMapper INSTANCE = new ObjectMapper();
        }
    }

    /** Returns the time allowed to fetch one schema with its references. */
    Duration timeout();

    /**
     * Returns the response, whose body may be truncated beyond {@code maxBytes}.
     *
     * @throws IOException if the registry is unreachable
     */
    Reply get(String path, long deadlineNs, int maxBytes) throws IOException;

    /** Encodes a name as one segment of a path. */
    static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static String versionsPath(String subject) {
        return "/subjects/" + segment(subject) + "/versions";
    }
}
