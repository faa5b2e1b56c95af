package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Requests the readable offsets of partitions from their leader, so that copied group offsets can be clamped. */
public final class OffsetRangesRequest extends ReplicationMessage {
    private String clusterId = "";
    private List<Partition> partitions = List.of();

    /** A partition, with the topic's local id. */
    public record Partition(Uuid topicId, int partition) {}

    public OffsetRangesRequest() {
        super(ReplicationApis.OFFSET_RANGES);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     */
    public OffsetRangesRequest(String clusterId, List<Partition> partitions) {
        this();
        this.clusterId = clusterId;
        this.partitions = List.copyOf(partitions);
    }

    public String clusterId() {
        return clusterId;
    }

    public List<Partition> partitions() {
        return partitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeList(partitions, (to, one) -> {
            to.writeUuid(one.topicId());
            to.writeVarint(one.partition());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        partitions = in.readList(from -> new Partition(from.readUuid(), from.readVarint()));
    }
}
