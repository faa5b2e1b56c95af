package io.braid.broker.access;

import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * The sender of a request. Immutable.
 *
 * @param principal the authenticated identity, or {@link Principal#ANONYMOUS} on a plaintext listener
 * @param listener the name of the listener that received the request; responses contain endpoints of the same
 *     listener
 * @param remoteAddress the peer's address
 * @param clientId the client id in the request header, or an empty string if there is none
 */
public record Caller(Principal principal, String listener, InetSocketAddress remoteAddress, String clientId) {
    /** The client id of the requests that the HTTP API submits. */
    public static final String HTTP_CLIENT_ID = "http";

    public Caller {
        Objects.requireNonNull(principal, "principal");
        Objects.requireNonNull(listener, "listener");
        Objects.requireNonNull(remoteAddress, "remoteAddress");
        Objects.requireNonNull(clientId, "clientId");
    }

    /** Returns whether the response is for the HTTP API. Any client can choose this id, so it grants nothing. */
    public boolean isHttp() {
        return clientId.equals(HTTP_CLIENT_ID);
    }

    /** Returns the peer's address without its port, as Kafka shows it for a group member. */
    public String clientHost() {
        var address = remoteAddress.getAddress();
        return "/" + (address == null ? remoteAddress.getHostString() : address.getHostAddress());
    }

    /** Returns the sender of {@code request}. */
    public static Caller of(RequestContext request) {
        return new Caller(request.principal(), request.listener(), request.remoteAddress(), request.clientId());
    }
}
