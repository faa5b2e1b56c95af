package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.records.FetchedRecords;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** A chunk of one file in a snapshot. It has the requested size unless the file ends first. */
public final class ReplicaSnapshotChunkResponse extends ReplicationMessage {
    private Errors error = Errors.NONE;
    private String message = "";
    private FetchedRecords bytes = FetchedRecords.EMPTY;

    public ReplicaSnapshotChunkResponse() {
        super(ReplicationApis.REPLICA_SNAPSHOT_CHUNK);
    }

    public static ReplicaSnapshotChunkResponse failed(Errors error, String message) {
        ReplicaSnapshotChunkResponse response = new ReplicaSnapshotChunkResponse();
        response.error = error;
        response.message = message;
        return response;
    }

    public static ReplicaSnapshotChunkResponse of(FetchedRecords bytes) {
        ReplicaSnapshotChunkResponse response = new ReplicaSnapshotChunkResponse();
        response.bytes = bytes;
        return response;
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message, or an empty string if there is none. */
    public String message() {
        return message;
    }

    public FetchedRecords bytes() {
        return bytes;
    }

    @Override
    List<FetchedRecords> payloads() {
        return List.of(bytes);
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeString(message);
        out.writeVarint(bytes.sizeInBytes());
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        message = in.readString();
        bytes = readPayload(in.readVarint());
    }
}
