package io.braid.broker.peer;

import io.braid.broker.operator.StorageAction;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests a broker's part of the storage status. */
public final class StorageReportRequest extends VendorMessage {
    /** The only action that older releases know. */
    private boolean upload;

    private StorageAction action;

    public StorageReportRequest() {
        this(StorageAction.NONE);
    }

    public StorageReportRequest(StorageAction action) {
        super(ReplicationApis.STORAGE_REPORT);
        this.upload = action == StorageAction.UPLOAD;
        this.action = action;
    }

    public StorageAction action() {
        return action;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(upload);
    }

    @Override
    protected void decode(ByteReader in) {
        upload = in.readBoolean();
        action = upload ? StorageAction.UPLOAD : StorageAction.NONE;
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        action.writeExtension(out);
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        action = StorageAction.read(in);
    }
}
