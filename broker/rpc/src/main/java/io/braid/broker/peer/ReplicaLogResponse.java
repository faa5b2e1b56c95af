package io.braid.broker.peer;

import io.braid.controller.ReplicaLog;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Optional;

/** The response to a {@link ReplicaLogRequest}. */
public final class ReplicaLogResponse extends ReplicationMessage {
    private Optional<ReplicaLog> log = Optional.empty();

    public ReplicaLogResponse() {
        super(ReplicationApis.REPLICA_LOG);
    }

    public ReplicaLogResponse(Optional<ReplicaLog> log) {
        this();
        this.log = log;
    }

    /** Returns empty if the log is offline, or the broker's metadata does not show an empty ISR. */
    public Optional<ReplicaLog> log() {
        return log;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(log.isPresent());
        log.ifPresent(present -> {
            out.writeVarint(present.brokerId());
            out.writeVarlong(present.brokerEpoch());
            out.writeVarint(present.shardVersion());
            out.writeList(present.epochs(), (to, epoch) -> {
                to.writeVarint(epoch.leaderEpoch());
                to.writeVarlong(epoch.endLsn());
            });
            out.writeBoolean(present.hasGap());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        log = in.readBoolean()
                ? Optional.of(new ReplicaLog(
                        in.readVarint(),
                        in.readVarlong(),
                        in.readVarint(),
                        in.readList(from -> new ReplicaLog.Epoch(from.readVarint(), from.readVarlong())),
                        in.readBoolean()))
                : Optional.empty();
    }
}
