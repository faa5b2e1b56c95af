package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.Uuid;

/** Requests a broker's part of the status of a link. */
public final class MirrorActivityRequest extends ReplicationMessage {
    private Uuid linkId = Uuid.ZERO_UUID;
    private int maxPartitions;

    public MirrorActivityRequest() {
        super(ReplicationApis.MIRROR_ACTIVITY);
    }

    /** @param linkId unique across clusters, so the request needs no cluster id */
    public MirrorActivityRequest(Uuid linkId, int maxPartitions) {
        this();
        this.linkId = linkId;
        this.maxPartitions = maxPartitions;
    }

    public Uuid linkId() {
        return linkId;
    }

    public int maxPartitions() {
        return maxPartitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(linkId);
        out.writeVarint(maxPartitions);
    }

    @Override
    protected void decode(ByteReader in) {
        linkId = in.readUuid();
        maxPartitions = in.readVarint();
    }
}
