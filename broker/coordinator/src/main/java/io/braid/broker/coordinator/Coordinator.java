package io.braid.broker.coordinator;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * The coordinator of a group or transactional id, with its address on the client's listener. Immutable.
 *
 * @param error NONE, or the reason why no coordinator is available
 * @param nodeId -1 after an error
 */
public record Coordinator(Errors error, int nodeId, String host, int port) {
    public Coordinator {
        Objects.requireNonNull(error);
        Objects.requireNonNull(host);
    }

    static Coordinator failed(Errors error) {
        return new Coordinator(error, -1, "", -1);
    }
}
