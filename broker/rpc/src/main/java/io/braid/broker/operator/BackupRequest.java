package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** The request of CreateBackup, ListBackups or VerifyBackup. */
public final class BackupRequest extends VendorMessage {
    private String pointId;

    public BackupRequest(short apiKey, String pointId) {
        super(apiKey);
        this.pointId = pointId;
    }

    /** Returns the restore point to verify, or an empty string for the newest. The other APIs ignore it. */
    public String pointId() {
        return pointId;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(pointId);
    }

    @Override
    protected void decode(ByteReader in) {
        pointId = in.readString();
    }
}
