package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/**
 * A follower's request for more entries, which also reports its positions. It lists only the shards whose position has
 * changed; the leader remembers the others for the session, which ends with the connection. Several requests may be in
 * flight.
 */
public final class ReplicaFetchRequest extends ReplicationMessage {
    private Follower follower = new Follower("", -1, -1, -1, ReplicationLane.IN_SYNC);
    private int number;
    private long metadataVersion;
    private int maxWaitMs;
    private int maxBytes;
    private List<Position> positions = List.of();
    private List<Integer> forgotten = List.of();

    public ReplicaFetchRequest() {
        super(ReplicationApis.REPLICA_FETCH);
    }

    /**
     * The identity of a session, which is the same in all its requests.
     *
     * @param clusterId the follower's cluster id
     * @param leaderId the id of the broker that the follower expects to reach
     * @param brokerId the follower's id
     * @param brokerEpoch the follower's broker epoch
     */
    public record Follower(String clusterId, int leaderId, int brokerId, long brokerEpoch, ReplicationLane lane) {}

    /**
     * The follower's position in one shard.
     *
     * @param attempt incremented each time the follower resets its position. If it matches the leader's value, only
     *     {@code ackLsn} applies; otherwise the leader restarts from {@code fetchLsn}. Responses echo it, so that the
     *     follower can drop those that were already in flight
     * @param leaderEpoch the current leader epoch as the follower knows it
     * @param fetchLsn the LSN of the first requested entry
     * @param lastEpoch the epoch of the follower's last entry, or -1 if it has none
     * @param ackLsn all entries below this LSN are as durable on the follower as the {@code flush} setting requires
     */
    public record Position(int shardId, int attempt, int leaderEpoch, long fetchLsn, int lastEpoch, long ackLsn) {
        static void write(ByteWriter out, Position p) {
            out.writeVarint(p.shardId);
            out.writeVarint(p.attempt);
            out.writeVarint(p.leaderEpoch);
            out.writeVarlong(p.fetchLsn);
            out.writeSigned(p.lastEpoch);
            out.writeVarlong(p.ackLsn);
        }

        static Position read(ByteReader in) {
            return new Position(
                    in.readVarint(),
                    in.readVarint(),
                    in.readVarint(),
                    in.readVarlong(),
                    in.readSignedInt(),
                    in.readVarlong());
        }
    }

    /**
     * Creates a request.
     *
     * @param number the sequence number in the session, starting at 0
     * @param metadataVersion the version of the follower's image
     * @param maxWaitMs the time for which the leader may park the request while there are no updates
     * @param maxBytes the maximum size of the entries in the response; a single entry may exceed it
     * @param forgotten the shards that are no longer followed in this session
     */
    public ReplicaFetchRequest(
            Follower follower,
            int number,
            long metadataVersion,
            int maxWaitMs,
            int maxBytes,
            List<Position> positions,
            List<Integer> forgotten) {
        this();
        this.follower = follower;
        this.number = number;
        this.metadataVersion = metadataVersion;
        this.maxWaitMs = maxWaitMs;
        this.maxBytes = maxBytes;
        this.positions = List.copyOf(positions);
        this.forgotten = List.copyOf(forgotten);
    }

    public Follower follower() {
        return follower;
    }

    public int number() {
        return number;
    }

    public long metadataVersion() {
        return metadataVersion;
    }

    public int maxWaitMs() {
        return maxWaitMs;
    }

    public int maxBytes() {
        return maxBytes;
    }

    public List<Position> positions() {
        return positions;
    }

    public List<Integer> forgotten() {
        return forgotten;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(follower.clusterId());
        out.writeSigned(follower.leaderId());
        out.writeSigned(follower.brokerId());
        out.writeSigned(follower.brokerEpoch());
        out.writeByte(follower.lane() == ReplicationLane.IN_SYNC ? 0 : 1);
        out.writeVarint(number);
        out.writeVarlong(metadataVersion);
        out.writeVarint(maxWaitMs);
        out.writeVarint(maxBytes);
        out.writeList(positions, Position::write);
        out.writeList(forgotten, ByteWriter::writeVarint);
    }

    @Override
    protected void decode(ByteReader in) {
        String clusterId = in.readString();
        int leaderId = in.readSignedInt();
        int brokerId = in.readSignedInt();
        long brokerEpoch = in.readSigned();
        follower = new Follower(clusterId, leaderId, brokerId, brokerEpoch, lane(in.readByte()));
        number = in.readVarint();
        metadataVersion = in.readVarlong();
        maxWaitMs = in.readVarint();
        maxBytes = in.readVarint();
        positions = in.readList(Position::read);
        forgotten = in.readList(ByteReader::readVarint);
    }

    private static ReplicationLane lane(byte code) {
        return switch (code) {
            case 0 -> ReplicationLane.IN_SYNC;
            case 1 -> ReplicationLane.CATCHING_UP;
            default -> throw new MalformedException("unknown lane " + code);
        };
    }
}
