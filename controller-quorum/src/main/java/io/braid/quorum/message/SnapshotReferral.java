package io.braid.quorum.message;

import io.braid.image.Endpoint;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * A controller's instruction to fetch a snapshot from another broker.
 *
 * @param minVersion the oldest version from which the controller can continue with records
 * @param maxBytes the size beyond which the snapshot cannot be valid
 */
public record SnapshotReferral(Endpoint peer, String clusterId, long minVersion, long maxBytes) {
    void write(ByteWriter out) {
        out.writeString(peer.listener());
        out.writeString(peer.host());
        out.writeVarint(peer.port());
        out.writeString(clusterId);
        out.writeVarlong(minVersion);
        out.writeVarlong(maxBytes);
    }

    static SnapshotReferral read(ByteReader in) {
        return new SnapshotReferral(
                new Endpoint(in.readString(), in.readString(), in.readVarint()),
                in.readString(),
                in.readVarlong(),
                in.readVarlong());
    }
}
