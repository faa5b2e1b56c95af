package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** The request of CreateBackup, ListBackups, VerifyBackup or HoldBackup. */
public final class BackupRequest extends VendorMessage {
    /** The end time that removes a hold. */
    public static final long RELEASE = 0;

    private String pointId;
    private String hold = "";
    private long untilMs;

    BackupRequest(short apiKey) {
        this(apiKey, "");
    }

    public BackupRequest(short apiKey, String pointId) {
        super(apiKey);
        this.pointId = pointId;
    }

    /** Creates a HoldBackup request. */
    public BackupRequest(String pointId, String hold, long untilMs) {
        this(OperatorApis.HOLD_BACKUP, pointId);
        this.hold = hold;
        this.untilMs = untilMs;
    }

    /** Returns the point to verify or hold: its id, the name of a hold, or an empty string for the newest. */
    public String pointId() {
        return pointId;
    }

    public String hold() {
        return hold;
    }

    public long untilMs() {
        return untilMs;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(pointId);
        if (apiKey() == OperatorApis.HOLD_BACKUP) {
            out.writeString(hold);
            out.writeLong(untilMs);
        }
    }

    @Override
    protected void decode(ByteReader in) {
        pointId = in.readString();
        if (apiKey() == OperatorApis.HOLD_BACKUP) {
            hold = in.readString();
            untilMs = in.readLong();
        }
    }

    @Override
    public String summary() {
        return hold().isEmpty()
                ? "restore point"
                : String.format("%s %.64s", untilMs() == RELEASE ? "release" : "hold", hold());
    }
}
