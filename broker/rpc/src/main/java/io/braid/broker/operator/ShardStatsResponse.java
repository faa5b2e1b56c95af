package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The status of a broker's replicas. */
public final class ShardStatsResponse extends OperatorResponse {
    private int brokerId = -1;
    private List<ShardStatus> shards = List.of();

    public ShardStatsResponse() {
        super(OperatorApis.SHARD_STATS);
    }

    public ShardStatsResponse(Errors error, String message) {
        super(OperatorApis.SHARD_STATS, error, message);
    }

    public ShardStatsResponse(int brokerId, List<ShardStatus> shards) {
        this();
        this.brokerId = brokerId;
        this.shards = List.copyOf(shards);
    }

    public int brokerId() {
        return brokerId;
    }

    /** Returns the shards that have a log on this broker, sorted by id. */
    public List<ShardStatus> shards() {
        return shards;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeSigned(brokerId);
        out.writeList(shards, (to, shard) -> {
            to.writeVarint(shard.shardId());
            to.writeBoolean(shard.leads());
            to.writeVarlong(shard.bytes());
            to.writeVarlong(shard.nextLsn());
            to.writeVarlong(shard.commitLsn());
            to.writeVarlong(shard.appendedBytes());
        });
    }

    @Override
    void decodeBody(ByteReader in) {
        brokerId = in.readSignedInt();
        shards = in.readList(from -> new ShardStatus(
                from.readVarint(),
                from.readBoolean(),
                from.readVarlong(),
                from.readVarlong(),
                from.readVarlong(),
                from.readVarlong()));
    }
}
