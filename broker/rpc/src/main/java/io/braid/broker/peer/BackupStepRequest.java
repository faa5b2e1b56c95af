package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/** Makes a broker perform one step of a restore point for the shards that it leads. */
public final class BackupStepRequest extends ReplicationMessage {
    /** The steps, in order. Their names are sent. */
    public enum Step {
        /** Waits until the shards can be cut. */
        CHECK,
        /** Takes the snapshots and holds commits. */
        CUT,
        /** Resumes commits. */
        RELEASE,
        /** Pins the archives and stores the snapshots. */
        UPLOAD,
        /** Discards the snapshots after a failure. */
        ABANDON,
        /** Returns the histories of the logs, outside an attempt. From {@code metadata.version} 15. */
        HISTORY,
        /** Lists the points again, because the sender has changed them. From {@code metadata.version} 15. */
        REFRESH
    }

    /** A shard, and the epoch in which the receiver must lead it. */
    public record Shard(int id, int leaderEpoch) {}

    private String clusterId = "";
    private String pointId = "";
    private Step step = Step.CHECK;
    private List<Shard> shards = List.of();

    public BackupStepRequest() {
        super(ReplicationApis.BACKUP_STEP);
    }

    public BackupStepRequest(String clusterId, String pointId, Step step, List<Shard> shards) {
        this();
        this.clusterId = clusterId;
        this.pointId = pointId;
        this.step = step;
        this.shards = List.copyOf(shards);
    }

    public String clusterId() {
        return clusterId;
    }

    public String pointId() {
        return pointId;
    }

    public Step step() {
        return step;
    }

    public List<Shard> shards() {
        return shards;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeString(pointId);
        out.writeString(step.name());
        out.writeList(shards, (to, shard) -> {
            to.writeVarint(shard.id());
            to.writeVarint(shard.leaderEpoch());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        pointId = in.readString();
        try {
            step = Step.valueOf(in.readString());
        } catch (IllegalArgumentException e) {
            throw new MalformedException("unknown backup step", e);
        }
        shards = in.readList(from -> new Shard(from.readVarint(), from.readVarint()));
    }
}
