package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Loads or replaces a group's resume points for some partitions of a topic. Either way, the member becomes the owner of
 * these points. The coordinator keeps them only in memory, and discards them when any other client changes an offset
 * that they cover. The owner must remove a point before it lowers such an offset.
 */
public final class ResumePointsRequest extends VendorMessage {
    private String groupId = "";
    private String memberId = "";
    private int memberEpoch;
    private Uuid topicId = Uuid.ZERO_UUID;
    private RangeSet partitions = RangeSet.EMPTY;
    private boolean replace;
    private List<ResumePoint> points = List.of();

    public ResumePointsRequest() {
        super(ScanApis.RESUME_POINTS);
    }

    /**
     * Creates a request.
     *
     * @param memberEpoch the member epoch or the generation
     * @param replace whether to replace the points of the partitions instead of loading them
     * @param points the new points, for disjoint subsets of the partitions
     */
    public ResumePointsRequest(
            String groupId,
            String memberId,
            int memberEpoch,
            Uuid topicId,
            RangeSet partitions,
            boolean replace,
            List<ResumePoint> points) {
        this();
        this.groupId = groupId;
        this.memberId = memberId;
        this.memberEpoch = memberEpoch;
        this.topicId = topicId;
        this.partitions = partitions;
        this.replace = replace;
        this.points = points;
    }

    public String groupId() {
        return groupId;
    }

    public String memberId() {
        return memberId;
    }

    public int memberEpoch() {
        return memberEpoch;
    }

    public Uuid topicId() {
        return topicId;
    }

    public RangeSet partitions() {
        return partitions;
    }

    public boolean replace() {
        return replace;
    }

    public List<ResumePoint> points() {
        return points;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(groupId);
        out.writeString(memberId);
        out.writeSigned(memberEpoch);
        out.writeUuid(topicId);
        partitions.write(out);
        out.writeBoolean(replace);
        out.writeList(points, (to, one) -> one.write(to));
    }

    @Override
    protected void decode(ByteReader in) {
        groupId = in.readString();
        memberId = in.readString();
        memberEpoch = in.readSignedInt();
        topicId = in.readUuid();
        partitions = RangeSet.read(in);
        replace = in.readBoolean();
        points = in.readList(ResumePoint::read);
    }
}
