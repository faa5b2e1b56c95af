package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Asks a shard leader to close topics that are empty in its shards, so that they accept no writes while their deletion
 * is decided, or to reopen them for writes.
 */
public final class EmptyTopicsRequest extends ReplicationMessage {
    private String clusterId = "";
    private boolean close;
    private List<Part> parts = List.of();

    public EmptyTopicsRequest() {
        super(ReplicationApis.EMPTY_TOPICS);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     * @param close true to close the topics, or false to reopen them
     */
    public EmptyTopicsRequest(String clusterId, boolean close, List<Part> parts) {
        this();
        this.clusterId = clusterId;
        this.close = close;
        this.parts = List.copyOf(parts);
    }

    /**
     * The partitions of a topic that are in one shard.
     *
     * @param owner the deletion attempt and the leader that runs it
     */
    public record Part(Uuid topicId, int shardId, DeletionOwner owner) {}

    public String clusterId() {
        return clusterId;
    }

    public boolean close() {
        return close;
    }

    public List<Part> parts() {
        return parts;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeBoolean(close);
        out.writeList(parts, (to, part) -> {
            to.writeUuid(part.topicId());
            to.writeVarint(part.shardId());
            to.writeVarint(part.owner().shardId());
            to.writeVarint(part.owner().leaderEpoch());
            to.writeVarlong(part.owner().attempt());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        close = in.readBoolean();
        parts = in.readList(from -> new Part(
                from.readUuid(),
                from.readVarint(),
                new DeletionOwner(from.readVarint(), from.readVarint(), from.readVarlong())));
    }
}
