package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.page.PartitionCursor;
import org.apache.kafka.common.Uuid;

/** Requests a page of the partitions of a link's topics and views in which the groups of a broker have offsets. */
public final class LinkOffsetsRequest extends ReplicationMessage {
    private Uuid linkId = Uuid.ZERO_UUID;
    private long imageVersion;
    private Cursor from = Cursor.START;

    /** A position within a group's offsets, or after them if {@code within} is the start. */
    public record Cursor(String groupId, PartitionCursor within) {
        /** The position before all groups. As the cursor of the next page, it means that no page follows. */
        public static final Cursor START = new Cursor("", PartitionCursor.START);

        void write(ByteWriter out) {
            out.writeString(groupId);
            out.writeString(within.topic());
            out.writeVarint(within.partition());
        }

        static Cursor read(ByteReader in) {
            return new Cursor(in.readString(), new PartitionCursor(in.readString(), in.readVarint()));
        }
    }

    public LinkOffsetsRequest() {
        super(ReplicationApis.LINK_OFFSETS);
    }

    public LinkOffsetsRequest(Uuid linkId, long imageVersion, Cursor from) {
        this();
        this.linkId = linkId;
        this.imageVersion = imageVersion;
        this.from = from;
    }

    public Uuid linkId() {
        return linkId;
    }

    /** Returns the version of the metadata that the broker must apply first. */
    public long imageVersion() {
        return imageVersion;
    }

    public Cursor from() {
        return from;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(linkId);
        out.writeVarlong(imageVersion);
        from.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        linkId = in.readUuid();
        imageVersion = in.readVarlong();
        from = Cursor.read(in);
    }
}
