package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Requests the ends of mirrored partitions from their leader, for a promotion. */
public final class CopyEndsRequest extends ReplicationMessage {
    private Uuid linkId = Uuid.ZERO_UUID;
    private long imageVersion;
    private boolean abort;
    private List<Partition> partitions = List.of();

    /** A partition, with the topic's local id. */
    public record Partition(Uuid topicId, int partition) {}

    public CopyEndsRequest() {
        super(ReplicationApis.COPY_ENDS);
    }

    /**
     * Creates a request.
     *
     * @param imageVersion the metadata that the leader must apply first
     * @param abort whether the leader first aborts the open copied transactions of the partitions' topics
     */
    public CopyEndsRequest(Uuid linkId, long imageVersion, boolean abort, List<Partition> partitions) {
        this();
        this.linkId = linkId;
        this.imageVersion = imageVersion;
        this.abort = abort;
        this.partitions = List.copyOf(partitions);
    }

    public Uuid linkId() {
        return linkId;
    }

    public long imageVersion() {
        return imageVersion;
    }

    public boolean abort() {
        return abort;
    }

    public List<Partition> partitions() {
        return partitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(linkId);
        out.writeVarlong(imageVersion);
        out.writeBoolean(abort);
        out.writeList(partitions, (to, one) -> {
            to.writeUuid(one.topicId());
            to.writeVarint(one.partition());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        linkId = in.readUuid();
        imageVersion = in.readVarlong();
        abort = in.readBoolean();
        partitions = in.readList(from -> new Partition(from.readUuid(), from.readVarint()));
    }
}
