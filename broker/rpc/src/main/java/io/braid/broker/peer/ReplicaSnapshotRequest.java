package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * Asks the leader to pin and list the files of a shard. A follower sends it when its position is below the start of the
 * leader's log.
 */
public final class ReplicaSnapshotRequest extends ReplicationMessage {
    private ReplicaFetchRequest.Follower follower =
            new ReplicaFetchRequest.Follower("", -1, -1, -1, ReplicationLane.CATCHING_UP);
    private int shardId;
    private int leaderEpoch;

    public ReplicaSnapshotRequest() {
        super(ReplicationApis.REPLICA_SNAPSHOT);
    }

    /**
     * Creates a request.
     *
     * @param leaderEpoch the current leader epoch as the follower knows it
     */
    public ReplicaSnapshotRequest(ReplicaFetchRequest.Follower follower, int shardId, int leaderEpoch) {
        this();
        this.follower = follower;
        this.shardId = shardId;
        this.leaderEpoch = leaderEpoch;
    }

    public ReplicaFetchRequest.Follower follower() {
        return follower;
    }

    public int shardId() {
        return shardId;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(follower.clusterId());
        out.writeSigned(follower.leaderId());
        out.writeSigned(follower.brokerId());
        out.writeSigned(follower.brokerEpoch());
        out.writeVarint(shardId);
        out.writeVarint(leaderEpoch);
    }

    @Override
    protected void decode(ByteReader in) {
        follower = new ReplicaFetchRequest.Follower(
                in.readString(), in.readSignedInt(), in.readSignedInt(), in.readSigned(), ReplicationLane.CATCHING_UP);
        shardId = in.readVarint();
        leaderEpoch = in.readVarint();
    }
}
