package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A page for a {@link LinkOffsetsRequest}. */
public final class LinkOffsetsResponse extends ReplicationMessage {
    private boolean available;
    private List<Group> groups = List.of();
    private LinkOffsetsRequest.Cursor next = LinkOffsetsRequest.Cursor.START;

    /** Some partitions in which a group has offsets. A share group has none. */
    public record Group(String id, boolean share, List<TopicPartition> partitions) {}

    public LinkOffsetsResponse() {
        super(ReplicationApis.LINK_OFFSETS);
    }

    public LinkOffsetsResponse(boolean available, List<Group> groups, LinkOffsetsRequest.Cursor next) {
        this();
        this.available = available;
        this.groups = List.copyOf(groups);
        this.next = next;
    }

    /** Returns false if a coordinator was not ready, so that the request must be repeated. */
    public boolean available() {
        return available;
    }

    public List<Group> groups() {
        return groups;
    }

    public LinkOffsetsRequest.Cursor next() {
        return next;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(available);
        out.writeList(groups, (to, group) -> {
            to.writeString(group.id());
            to.writeBoolean(group.share());
            to.writeList(group.partitions(), (each, one) -> {
                each.writeString(one.topic());
                each.writeVarint(one.partition());
            });
        });
        next.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        available = in.readBoolean();
        groups = in.readList(from -> new Group(
                from.readString(),
                from.readBoolean(),
                from.readList(each -> new TopicPartition(each.readString(), each.readVarint()))));
        next = LinkOffsetsRequest.Cursor.read(in);
    }
}
