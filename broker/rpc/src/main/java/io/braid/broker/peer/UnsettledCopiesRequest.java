package io.braid.broker.peer;

import io.braid.controller.MirrorCodecs;
import io.braid.image.TopicScope;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Requests the mirrored partitions that a broker is fetching or that have an open transaction, for a promotion. */
public final class UnsettledCopiesRequest extends ReplicationMessage {
    private Uuid linkId = Uuid.ZERO_UUID;
    private long imageVersion;
    private TopicScope scope = TopicScope.ALL;
    private boolean confirm;
    private List<Shard> shards = List.of();

    /** A shard that the broker must lead in this epoch. */
    public record Shard(int id, int leaderEpoch) {}

    public UnsettledCopiesRequest() {
        super(ReplicationApis.UNSETTLED_COPIES);
    }

    public UnsettledCopiesRequest(
            Uuid linkId, long imageVersion, TopicScope scope, boolean confirm, List<Shard> shards) {
        this();
        this.linkId = linkId;
        this.imageVersion = imageVersion;
        this.scope = scope;
        this.confirm = confirm;
        this.shards = List.copyOf(shards);
    }

    public Uuid linkId() {
        return linkId;
    }

    /** Returns the version of the metadata that the broker must apply first. */
    public long imageVersion() {
        return imageVersion;
    }

    public TopicScope scope() {
        return scope;
    }

    /** Returns whether the source's feed must confirm that the broker's other partitions have no lag. */
    public boolean confirm() {
        return confirm;
    }

    public List<Shard> shards() {
        return shards;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(linkId);
        out.writeVarlong(imageVersion);
        MirrorCodecs.writeScope(out, scope);
        out.writeBoolean(confirm);
        out.writeList(shards, (to, shard) -> {
            to.writeVarint(shard.id());
            to.writeVarint(shard.leaderEpoch());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        linkId = in.readUuid();
        imageVersion = in.readVarlong();
        scope = MirrorCodecs.readScope(in);
        confirm = in.readBoolean();
        shards = in.readList(from -> new Shard(from.readVarint(), from.readVarint()));
    }
}
