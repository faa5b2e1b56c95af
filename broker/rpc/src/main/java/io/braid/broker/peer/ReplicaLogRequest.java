package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** Requests a description of the receiver's log of a shard whose ISR is empty. */
public final class ReplicaLogRequest extends ReplicationMessage {
    private String clusterId = "";
    private int shardId;

    public ReplicaLogRequest() {
        super(ReplicationApis.REPLICA_LOG);
    }

    public ReplicaLogRequest(String clusterId, int shardId) {
        this();
        this.clusterId = clusterId;
        this.shardId = shardId;
    }

    public String clusterId() {
        return clusterId;
    }

    public int shardId() {
        return shardId;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeVarint(shardId);
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        shardId = in.readVarint();
    }
}
