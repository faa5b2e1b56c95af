package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Cancels a running restore, or resumes retention in the topics of a finished one. */
public final class EndRestoreRequest extends VendorMessage {

    private String restore = "";
    private boolean cancel;

    public EndRestoreRequest() {
        super(OperatorApis.END_RESTORE);
    }

    public EndRestoreRequest(String restore, boolean cancel) {
        this();
        this.restore = restore;
        this.cancel = cancel;
    }

    public String restore() {
        return restore;
    }

    public boolean cancel() {
        return cancel;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(restore);
        out.writeBoolean(cancel);
    }

    @Override
    protected void decode(ByteReader in) {
        restore = in.readString();
        cancel = in.readBoolean();
    }
}
