package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.OptionalInt;

/** Requests the status of a broker's replicas. A gateway can forward the request to another broker. */
public final class ShardStatsRequest extends VendorMessage {
    private static final int NONE = -1;

    private int broker = NONE;

    public ShardStatsRequest() {
        super(OperatorApis.SHARD_STATS);
    }

    /**
     * Creates a request for a gateway; brokers that are not gateways do not accept this form.
     *
     * @param broker the broker that the gateway forwards the request to
     */
    public ShardStatsRequest(int broker) {
        this();
        this.broker = broker;
    }

    /** Returns the target broker, or empty for the broker that receives the request. */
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
        broker = in.remaining() > 1 ? in.readVarint() : NONE; // The last byte is the number of tagged fields.
    }
}
