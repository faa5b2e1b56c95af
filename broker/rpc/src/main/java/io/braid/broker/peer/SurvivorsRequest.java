package io.braid.broker.peer;

import io.braid.image.Location;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.Uuid;

/** Requests the offsets of the records that compaction has kept in a partition, from the leader of its shard. */
public final class SurvivorsRequest extends ReplicationMessage {
    /** The offset that requests only the end of the compacted range. */
    public static final long END = Long.MAX_VALUE;

    private Uuid topicId = Uuid.ZERO_UUID;
    private Location location = new Location(0, 0);
    private long fromOffset;

    public SurvivorsRequest() {
        super(ReplicationApis.SURVIVORS);
    }

    public SurvivorsRequest(Uuid topicId, Location location, long fromOffset) {
        this();
        this.topicId = topicId;
        this.location = location;
        this.fromOffset = fromOffset;
    }

    public Uuid topicId() {
        return topicId;
    }

    public Location location() {
        return location;
    }

    public long fromOffset() {
        return fromOffset;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(topicId);
        out.writeVarint(location.shardId());
        out.writeVarint(location.storedAs());
        out.writeLong(fromOffset);
    }

    @Override
    protected void decode(ByteReader in) {
        topicId = in.readUuid();
        location = new Location(in.readVarint(), in.readVarint());
        fromOffset = in.readLong();
    }
}
