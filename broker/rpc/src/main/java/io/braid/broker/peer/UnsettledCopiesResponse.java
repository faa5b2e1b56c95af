package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** The partitions that an {@link UnsettledCopiesRequest} asks for. */
public final class UnsettledCopiesResponse extends ReplicationMessage {
    private boolean known;
    private List<TopicPartition> partitions = List.of();

    public UnsettledCopiesResponse() {
        super(ReplicationApis.UNSETTLED_COPIES);
    }

    public UnsettledCopiesResponse(boolean known, List<TopicPartition> partitions) {
        this();
        this.known = known;
        this.partitions = List.copyOf(partitions);
    }

    /** Returns false if the broker cannot name the partitions, so that any partition may be unsettled. */
    public boolean known() {
        return known;
    }

    public List<TopicPartition> partitions() {
        return partitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(known);
        out.writeList(partitions, (to, one) -> {
            to.writeString(one.topic());
            to.writeVarint(one.partition());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        known = in.readBoolean();
        partitions = in.readList(from -> new TopicPartition(from.readString(), from.readVarint()));
    }
}
