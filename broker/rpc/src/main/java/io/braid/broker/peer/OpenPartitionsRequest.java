package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** Asks a shard leader for the partitions in which a producer has an open transaction. */
public final class OpenPartitionsRequest extends ReplicationMessage {
    private String clusterId = "";
    private long producerId = -1;
    private List<Integer> shards = List.of();

    public OpenPartitionsRequest() {
        super(ReplicationApis.OPEN_PARTITIONS);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     */
    public OpenPartitionsRequest(String clusterId, long producerId, List<Integer> shards) {
        this();
        this.clusterId = clusterId;
        this.producerId = producerId;
        this.shards = List.copyOf(shards);
    }

    public String clusterId() {
        return clusterId;
    }

    public long producerId() {
        return producerId;
    }

    public List<Integer> shards() {
        return shards;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeSigned(producerId);
        out.writeList(shards, ByteWriter::writeVarint);
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        producerId = in.readSigned();
        shards = in.readList(ByteReader::readVarint);
    }
}
