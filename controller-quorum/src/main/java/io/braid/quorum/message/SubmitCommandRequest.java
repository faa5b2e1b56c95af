package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Submits a command to the active controller. Safe to retry. */
public final class SubmitCommandRequest extends VendorMessage {
    private byte[] proposal = {};

    public SubmitCommandRequest() {
        super(VendorApis.SUBMIT_COMMAND);
    }

    /** Creates a request. {@code proposal} is an encoded command with its request id. */
    public SubmitCommandRequest(byte[] proposal) {
        this();
        this.proposal = proposal;
    }

    public byte[] proposal() {
        return proposal;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBytes(proposal);
    }

    @Override
    protected void decode(ByteReader in) {
        proposal = in.readBytes();
    }
}
