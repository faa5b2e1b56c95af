package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests a controller's view of the quorum. Every controller responds, even before it is a voter. */
public final class QuorumStatusRequest extends VendorMessage {
    public QuorumStatusRequest() {
        super(VendorApis.QUORUM_STATUS);
    }

    @Override
    protected void encode(ByteWriter out) {}

    @Override
    protected void decode(ByteReader in) {}
}
