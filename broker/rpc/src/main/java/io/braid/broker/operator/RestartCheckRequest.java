package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Asks any broker whether a given broker can be stopped. */
public final class RestartCheckRequest extends VendorMessage {
    private int brokerId;

    public RestartCheckRequest() {
        super(OperatorApis.RESTART_CHECK);
    }

    public RestartCheckRequest(int brokerId) {
        this();
        this.brokerId = brokerId;
    }

    public int brokerId() {
        return brokerId;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(brokerId);
    }

    @Override
    protected void decode(ByteReader in) {
        brokerId = in.readVarint();
    }
}
