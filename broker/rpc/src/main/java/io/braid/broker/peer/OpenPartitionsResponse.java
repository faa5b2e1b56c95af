package io.braid.broker.peer;

import io.braid.broker.transaction.OpenPartition;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The partitions with an open transaction in all requested shards. */
public final class OpenPartitionsResponse extends ReplicationMessage {
    private Errors error = Errors.NONE;
    private List<OpenPartition> partitions = List.of();

    public OpenPartitionsResponse() {
        super(ReplicationApis.OPEN_PARTITIONS);
    }

    /**
     * Creates a response.
     *
     * @param error NOT_LEADER_OR_FOLLOWER if another broker leads one of the shards, in which case the list is
     *     incomplete
     */
    public OpenPartitionsResponse(Errors error, List<OpenPartition> partitions) {
        this();
        this.error = error;
        this.partitions = List.copyOf(partitions);
    }

    public Errors error() {
        return error;
    }

    public List<OpenPartition> partitions() {
        return partitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeList(partitions, (to, one) -> {
            to.writeUuid(one.topicId());
            to.writeVarint(one.partition());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        partitions = in.readList(from -> new OpenPartition(from.readUuid(), from.readVarint()));
    }
}
