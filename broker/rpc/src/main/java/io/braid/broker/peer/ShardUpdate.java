package io.braid.broker.peer;

import io.braid.log.config.FlushMode;
import io.braid.log.table.EpochEndLsn;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.records.FetchedRecords;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The part of a {@link ReplicaFetchResponse} for one shard.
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
 * @param flush whether the follower must fsync the entries before it acknowledges them; empty if the leader does not say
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
        FetchedRecords entries,
        Optional<FlushMode> flush) {
    private static final int HAS_DIVERGENCE = 1;
    private static final int HAS_FLUSH = 2;
    private static final int FLUSH_GROUP = 4;

    void write(ByteWriter out) {
        out.writeVarint(shardId);
        out.writeVarint(attempt);
        out.writeSigned(error.code());
        out.writeByte((divergence.isPresent() ? HAS_DIVERGENCE : 0)
                | (flush.isPresent() ? HAS_FLUSH : 0)
                | (flush.orElse(null) == FlushMode.GROUP ? FLUSH_GROUP : 0));
        out.writeSigned(leaderId);
        out.writeSigned(leaderEpoch);
        out.writeVarlong(commitLsn);
        out.writeVarlong(startLsn);
        divergence.ifPresent(end -> {
            out.writeSigned(end.leaderEpoch());
            out.writeVarlong(end.endLsn());
        });
        out.writeVarlong(firstLsn);
        out.writeVarlong(endLsn - firstLsn);
        ReplicaCodecs.writePayload(out, entries);
    }

    static ShardUpdate read(ByteReader in) {
        int shardId = in.readVarint();
        int attempt = in.readVarint();
        Errors error = Errors.forCode((short) in.readSigned());
        int flags = in.readByte();
        boolean diverges = (flags & HAS_DIVERGENCE) != 0;
        FlushMode flush = (flags & FLUSH_GROUP) != 0 ? FlushMode.GROUP : FlushMode.REPLICATED;
        int leaderId = in.readSignedInt();
        int leaderEpoch = in.readSignedInt();
        long commitLsn = in.readVarlong();
        long startLsn = in.readVarlong();
        Optional<EpochEndLsn> divergence =
                diverges ? Optional.of(new EpochEndLsn(in.readSignedInt(), in.readVarlong())) : Optional.empty();
        long firstLsn = in.readVarlong();
        long endLsn = firstLsn + in.readVarlong();
        FetchedRecords entries = ReplicaCodecs.readPayload(in);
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
                entries,
                (flags & HAS_FLUSH) != 0 ? Optional.of(flush) : Optional.empty());
    }
}
