package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.OptionalInt;

/** Asks a broker what it holds of each shard. A gateway can be asked for another broker. */
public final class ShardStatsRequest extends VendorMessage {
    private static final int NONE = -1;

    private int broker = NONE;

    public ShardStatsRequest() {
        super(OperatorApis.SHARD_STATS);
    }

    /** @param broker that a gateway is to ask; other brokers would not take such a request for one */
    public ShardStatsRequest(int broker) {
        this();
        this.broker = broker;
    }

    /** Empty for the one that gets the request. */
    public OptionalInt broker() {
        return broker == NONE ? OptionalInt.empty() : OptionalInt.of(broker);
    }

    @Override
    protected void encode(ByteWriter out) {
        if (broker != NONE) {
            out.writeVarint(broker);
        }
    }

    @Override
    protected void decode(ByteReader in) {
        broker = in.remaining() > 1 ? in.readVarint() : NONE; // behind it is the number of tagged fields
    }
}
