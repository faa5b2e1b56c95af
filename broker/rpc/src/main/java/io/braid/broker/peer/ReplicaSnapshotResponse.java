package io.braid.broker.peer;

import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotManifest;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The list of a snapshot's files, which stay pinned as long as the follower requests chunks. */
public final class ReplicaSnapshotResponse extends ReplicationMessage {
    private Errors error = Errors.NONE;
    private String message = "";
    private long snapshotId = -1;
    private SnapshotManifest manifest = new SnapshotManifest(0, List.of());

    public ReplicaSnapshotResponse() {
        super(ReplicationApis.REPLICA_SNAPSHOT);
    }

    public static ReplicaSnapshotResponse failed(Errors error, String message) {
        ReplicaSnapshotResponse response = new ReplicaSnapshotResponse();
        response.error = error;
        response.message = message;
        return response;
    }

    /**
     * Creates a successful response.
     *
     * @param snapshotId the id for chunk requests, which is valid on this leader until it has been idle for some
     *     time
     */
    public static ReplicaSnapshotResponse of(long snapshotId, SnapshotManifest manifest) {
        ReplicaSnapshotResponse response = new ReplicaSnapshotResponse();
        response.snapshotId = snapshotId;
        response.manifest = manifest;
        return response;
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message, or an empty string if there is none. */
    public String message() {
        return message;
    }

    public long snapshotId() {
        return snapshotId;
    }

    public SnapshotManifest manifest() {
        return manifest;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeString(message);
        out.writeSigned(snapshotId);
        out.writeVarlong(manifest.endLsn());
        out.writeList(manifest.files(), ReplicaSnapshotResponse::writeFile);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        message = in.readString();
        snapshotId = in.readSigned();
        manifest = new SnapshotManifest(in.readVarlong(), in.readList(ReplicaSnapshotResponse::readFile));
    }

    private static void writeFile(ByteWriter out, SnapshotFile file) {
        out.writeString(file.name());
        out.writeVarlong(file.length());
        out.writeVarint(file.crc32c());
    }

    private static SnapshotFile readFile(ByteReader in) {
        return new SnapshotFile(in.readString(), in.readVarlong(), in.readVarint());
    }
}
