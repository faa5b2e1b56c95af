package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports to the aggregating broker how many bytes the partitions that the sender leads store under each topic prefix
 * that has a storage limit.
 */
public final class StoredBytesRequest extends ReplicationMessage {
    private String clusterId = "";
    private int brokerId = -1;
    private Map<String, Long> bytes = Map.of();

    public StoredBytesRequest() {
        super(ReplicationApis.STORED_BYTES);
    }

    /**
     * Creates a report.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     * @param bytes the stored bytes by prefix
     */
    public StoredBytesRequest(String clusterId, int brokerId, Map<String, Long> bytes) {
        this();
        this.clusterId = clusterId;
        this.brokerId = brokerId;
        this.bytes = Map.copyOf(bytes);
    }

    public String clusterId() {
        return clusterId;
    }

    public int brokerId() {
        return brokerId;
    }

    public Map<String, Long> bytes() {
        return bytes;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeVarint(brokerId);
        write(out, bytes);
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        brokerId = in.readVarint();
        bytes = read(in);
    }

    static void write(ByteWriter out, Map<String, Long> bytes) {
        out.writeList(List.copyOf(bytes.entrySet()), (to, one) -> {
            to.writeString(one.getKey());
            to.writeVarlong(one.getValue());
        });
    }

    static Map<String, Long> read(ByteReader in) {
        Map<String, Long> bytes = new HashMap<>();
        in.readList(from -> Map.entry(from.readString(), from.readVarlong()))
                .forEach(one -> bytes.put(one.getKey(), one.getValue()));
        return Map.copyOf(bytes);
    }
}
