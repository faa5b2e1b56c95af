package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** Requests a chunk of one file in a snapshot. */
public final class ReplicaSnapshotChunkRequest extends ReplicationMessage {
    private long snapshotId;
    private String file = "";
    private long position;
    private int maxBytes;

    public ReplicaSnapshotChunkRequest() {
        super(ReplicationApis.REPLICA_SNAPSHOT_CHUNK);
    }

    /**
     * Creates a request.
     *
     * @param file the file's name in the manifest
     * @param position the byte position; the end of the file returns no data and keeps the snapshot alive
     * @param maxBytes the maximum chunk size; 0 releases the snapshot and its files
     */
    public ReplicaSnapshotChunkRequest(long snapshotId, String file, long position, int maxBytes) {
        this();
        this.snapshotId = snapshotId;
        this.file = file;
        this.position = position;
        this.maxBytes = maxBytes;
    }

    public long snapshotId() {
        return snapshotId;
    }

    public String file() {
        return file;
    }

    public long position() {
        return position;
    }

    public int maxBytes() {
        return maxBytes;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(snapshotId);
        out.writeString(file);
        out.writeVarlong(position);
        out.writeVarint(maxBytes);
    }

    @Override
    protected void decode(ByteReader in) {
        snapshotId = in.readSigned();
        file = in.readString();
        position = in.readVarlong();
        maxBytes = in.readVarint();
    }
}
