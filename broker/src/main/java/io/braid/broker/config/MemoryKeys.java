package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;

import java.util.List;

/** The keys that limit the memory of client requests, responses and fetch sessions. */
public final class MemoryKeys {
    public static final ConfigKey<Integer> REQUEST_HEAP_PERCENT = key(
            "request.heap.percent",
            integer(1, 100),
            "10",
            "% of the heap",
            "Decoded requests whose responses are not sent yet. Further requests wait. A request that needs more on its own closes"
                    + " its connection.");
    public static final ConfigKey<Integer> RESPONSE_HEAP_PERCENT = key(
            "response.heap.percent",
            integer(1, 100),
            "10",
            "% of the heap",
            "Responses that list or describe resources, until they are encoded. A response that needs more on its own is replaced by"
                    + " POLICY_VIOLATION.");
    public static final ConfigKey<Integer> RESPONSE_BUFFER_PERCENT = key(
            "response.buffer.percent",
            integer(1, 100),
            "20",
            "% of direct memory",
            "Encoded responses that clients have not read yet. Further responses wait. A response that needs more on its own is"
                    + " replaced by POLICY_VIOLATION.");
    public static final ConfigKey<Integer> FETCH_SESSION_HEAP_PERCENT = key(
            "fetch.session.heap.percent",
            integer(1, 100),
            "35",
            "% of the heap",
            "Partitions of incremental fetch sessions, at 256 bytes each. Further clients fetch without a session.");

    private MemoryKeys() {}

    static List<ConfigKey<?>> all() {
        return List.of(
                REQUEST_HEAP_PERCENT, RESPONSE_HEAP_PERCENT, RESPONSE_BUFFER_PERCENT, FETCH_SESSION_HEAP_PERCENT);
    }
}
