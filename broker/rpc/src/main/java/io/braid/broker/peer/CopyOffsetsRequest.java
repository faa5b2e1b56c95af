package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Passes group offsets from the driver of a mirror link to the broker that coordinates the groups. */
public final class CopyOffsetsRequest extends ReplicationMessage {
    private Sender sender = new Sender("", Uuid.ZERO_UUID, 0, 0, false);
    private List<Group> groups = List.of();

    /**
     * The driver and its view of the metadata.
     *
     * @param clusterId the driver's cluster id; requests from other clusters are rejected
     * @param imageVersion the version of the driver's metadata, which the coordinator must have reached
     * @param last whether this is the last copy of a promotion
     */
    public record Sender(String clusterId, Uuid linkId, int brokerId, long imageVersion, boolean last) {}

    /** Some offsets of one group. */
    public record Group(String groupId, List<Offset> offsets) {
        public Group {
            offsets = List.copyOf(offsets);
        }
    }

    /** An offset that lies within the copy of a partition, with the topic's local id. */
    public record Offset(Uuid topicId, int partition, long offset, String metadata) {
        /** Deletes a copied offset that the source no longer has. Requires {@code metadata.version} 15. */
        public static final long DELETED = -1;
    }

    public CopyOffsetsRequest() {
        super(ReplicationApis.COPY_OFFSETS);
    }

    public CopyOffsetsRequest(Sender sender, List<Group> groups) {
        this();
        this.sender = sender;
        this.groups = List.copyOf(groups);
    }

    public Sender sender() {
        return sender;
    }

    public List<Group> groups() {
        return groups;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(sender.clusterId());
        out.writeUuid(sender.linkId());
        out.writeVarint(sender.brokerId());
        out.writeVarlong(sender.imageVersion());
        out.writeBoolean(sender.last());
        out.writeList(groups, (to, group) -> {
            to.writeString(group.groupId());
            to.writeList(group.offsets(), CopyOffsetsRequest::write);
        });
    }

    private static void write(ByteWriter out, Offset offset) {
        out.writeUuid(offset.topicId());
        out.writeVarint(offset.partition());
        out.writeVarlong(offset.offset());
        out.writeString(offset.metadata());
    }

    @Override
    protected void decode(ByteReader in) {
        sender = new Sender(in.readString(), in.readUuid(), in.readVarint(), in.readVarlong(), in.readBoolean());
        groups = in.readList(from -> new Group(from.readString(), from.readList(CopyOffsetsRequest::readOffset)));
    }

    private static Offset readOffset(ByteReader in) {
        return new Offset(in.readUuid(), in.readVarint(), in.readVarlong(), in.readString());
    }
}
