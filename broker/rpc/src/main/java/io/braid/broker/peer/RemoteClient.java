package io.braid.broker.peer;

import io.braid.protocol.Principal;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;

/**
 * A client that is connected to another broker. Immutable.
 *
 * @param connection the number of its connection on that broker
 * @param listener the listener that it connected to
 */
public record RemoteClient(
        long connection, String listener, Principal principal, InetSocketAddress address, String clientId) {
    static final RemoteClient NONE =
            new RemoteClient(0, "", Principal.ANONYMOUS, InetSocketAddress.createUnresolved("", 0), "");

    public RemoteClient {
        Objects.requireNonNull(listener);
        Objects.requireNonNull(principal);
        Objects.requireNonNull(address);
        Objects.requireNonNull(clientId);
    }

    void write(ByteWriter out) {
        out.writeVarlong(connection);
        out.writeString(listener);
        out.writeString(principal.type());
        out.writeString(principal.name());
        out.writeBytes(address.getAddress().getAddress());
        out.writeVarint(address.getPort());
        out.writeString(clientId);
    }

    static RemoteClient read(ByteReader in) {
        return new RemoteClient(
                in.readVarlong(),
                in.readString(),
                new Principal(in.readString(), in.readString()),
                address(in.readBytes(), in.readVarint()),
                in.readString());
    }

    private static InetSocketAddress address(byte[] host, int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(host), port);
        } catch (UnknownHostException | IllegalArgumentException e) {
            throw new MalformedException("invalid client address: " + e.getMessage());
        }
    }
}
