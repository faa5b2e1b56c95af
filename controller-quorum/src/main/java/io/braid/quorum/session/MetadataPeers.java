package io.braid.quorum.session;

import io.braid.image.Endpoint;
import io.braid.quorum.ControllerChannel;
import java.util.function.Function;

/**
 * Describes how brokers reach each other to exchange metadata snapshots.
 *
 * @param listener the name of the registered endpoint that serves FetchMetadata, or "" if this broker takes no part
 * @param connector opens a channel to another broker's endpoint without blocking
 */
public record MetadataPeers(String listener, Function<Endpoint, ControllerChannel> connector) {
    public static final MetadataPeers NONE = new MetadataPeers("", endpoint -> {
        throw new IllegalStateException("this broker does not fetch snapshots from peers");
    });
}
