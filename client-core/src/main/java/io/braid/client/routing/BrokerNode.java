package io.braid.client.routing;

import java.util.Objects;

/**
 * The id and address of a broker. Immutable.
 *
 * @param rack the broker's rack, or the empty string if it has none
 */
public record BrokerNode(int id, String host, int port, String rack) {
    public BrokerNode {
        Objects.requireNonNull(host, "host");
        Objects.requireNonNull(rack, "rack");
    }

    /** Returns {@code host:port}. */
    public String address() {
        return host + ":" + port;
    }
}
