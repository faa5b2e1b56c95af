package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests a broker's part of the storage status. */
public final class StorageReportRequest extends VendorMessage {
    private boolean upload;

    public StorageReportRequest() {
        this(false);
    }

    public StorageReportRequest(boolean upload) {
        super(ReplicationApis.STORAGE_REPORT);
        this.upload = upload;
    }

    /** Returns whether the broker's leaders should also start to upload their pending records. */
    public boolean upload() {
        return upload;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(upload);
    }

    @Override
    protected void decode(ByteReader in) {
        upload = in.readBoolean();
    }
}
