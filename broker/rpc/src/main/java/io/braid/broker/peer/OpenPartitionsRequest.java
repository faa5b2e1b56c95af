package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** Asks a leader of shards in which partitions a producer has a transaction open. */
public final class OpenPartitionsRequest extends ReplicationMessage {
    private String clusterId = "";
    private long producerId = -1;
    private List<Integer> shards = List.of();

    public OpenPartitionsRequest() {
        super(ReplicationApis.OPEN_PARTITIONS);
    }

    /** @param clusterId of who asks; brokers of other clusters are refused */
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
