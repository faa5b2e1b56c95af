package io.braid.broker.peer;

import io.braid.log.table.EpochEndLsn;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.records.FetchedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * A leader's response to a follower. It has the state of each updated shard, followed by the entries of all those
 * shards in the log's storage format. It is empty if the wait timed out.
 */
public final class ReplicaFetchResponse extends ReplicationMessage {
    private static final int HAS_DIVERGENCE = 1;

    private Errors error = Errors.NONE;
    private String message = "";
    private long metadataVersion;
    private List<ShardUpdate> updates = List.of();

    public ReplicaFetchResponse() {
        super(ReplicationApis.REPLICA_FETCH);
    }

    /**
     * The update for one shard.
     *
     * @param attempt the attempt of the follower's position that this update belongs to
     * @param error NONE, or the reason why the leader does not serve the follower
     * @param leaderId the leader that the responding broker knows, or -1
     * @param commitLsn all entries below this LSN are committed
     * @param startLsn the start LSN of the leader's log
     * @param divergence present if the follower has entries that the leader lacks: the leader's last epoch that is
     *     not above the follower's, and its end LSN
     * @param firstLsn the LSN of the first entry
     * @param endLsn the LSN after the last entry
     * @param entries the headers and payloads in the log's storage format; may be empty
     */
    public record ShardUpdate(
            int shardId,
            int attempt,
            Errors error,
            int leaderId,
            int leaderEpoch,
            long commitLsn,
            long startLsn,
            Optional<EpochEndLsn> divergence,
            long firstLsn,
            long endLsn,
            FetchedRecords entries) {
        static void write(ByteWriter out, ShardUpdate n) {
            out.writeVarint(n.shardId);
            out.writeVarint(n.attempt);
            out.writeSigned(n.error.code());
            out.writeByte(n.divergence.isPresent() ? HAS_DIVERGENCE : 0);
            out.writeSigned(n.leaderId);
            out.writeSigned(n.leaderEpoch);
            out.writeVarlong(n.commitLsn);
            out.writeVarlong(n.startLsn);
            n.divergence.ifPresent(end -> {
                out.writeSigned(end.leaderEpoch());
                out.writeVarlong(end.endLsn());
            });
            out.writeVarlong(n.firstLsn);
            out.writeVarlong(n.endLsn - n.firstLsn);
            out.writeVarint(n.entries.sizeInBytes());
        }

        static ShardUpdate read(ByteReader in, IntFunction<FetchedRecords> payload) {
            int shardId = in.readVarint();
            int attempt = in.readVarint();
            Errors error = Errors.forCode((short) in.readSigned());
            boolean diverges = (in.readByte() & HAS_DIVERGENCE) != 0;
            int leaderId = in.readSignedInt();
            int leaderEpoch = in.readSignedInt();
            long commitLsn = in.readVarlong();
            long startLsn = in.readVarlong();
            Optional<EpochEndLsn> divergence =
                    diverges ? Optional.of(new EpochEndLsn(in.readSignedInt(), in.readVarlong())) : Optional.empty();
            long firstLsn = in.readVarlong();
            long endLsn = firstLsn + in.readVarlong();
            FetchedRecords entries = payload.apply(in.readVarint());
            return new ShardUpdate(
                    shardId,
                    attempt,
                    error,
                    leaderId,
                    leaderEpoch,
                    commitLsn,
                    startLsn,
                    divergence,
                    firstLsn,
                    endLsn,
                    entries);
        }
    }

    /** Creates a response that ends the session, because the follower is unknown or expected another broker. */
    public static ReplicaFetchResponse failed(Errors error, String message, long metadataVersion) {
        ReplicaFetchResponse response = new ReplicaFetchResponse();
        response.error = error;
        response.message = message;
        response.metadataVersion = metadataVersion;
        return response;
    }

    /**
     * Creates a successful response.
     *
     * @param metadataVersion the version of the leader's image
     */
    public static ReplicaFetchResponse of(long metadataVersion, List<ShardUpdate> updates) {
        ReplicaFetchResponse response = new ReplicaFetchResponse();
        response.metadataVersion = metadataVersion;
        response.updates = List.copyOf(updates);
        return response;
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message, or an empty string if there is none. */
    public String message() {
        return message;
    }

    public long metadataVersion() {
        return metadataVersion;
    }

    public List<ShardUpdate> updates() {
        return updates;
    }

    /** Returns the total size of the entries. */
    public int entriesBytes() {
        int bytes = 0;
        for (ShardUpdate one : updates) {
            bytes += one.entries().sizeInBytes();
        }
        return bytes;
    }

    @Override
    List<FetchedRecords> payloads() {
        List<FetchedRecords> payloads = new ArrayList<>(updates.size());
        for (ShardUpdate one : updates) {
            payloads.add(one.entries());
        }
        return payloads;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeString(message);
        out.writeVarlong(metadataVersion);
        out.writeList(updates, ShardUpdate::write);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        message = in.readString();
        metadataVersion = in.readVarlong();
        updates = in.readList(reader -> ShardUpdate.read(reader, this::readPayload));
    }
}
