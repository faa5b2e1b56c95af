package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** The outcome of a {@link BackupStepRequest}. */
public final class BackupStepResponse extends ReplicationMessage {
    private String problem = "";
    private byte[] uploaded = new byte[0];

    public BackupStepResponse() {
        super(ReplicationApis.BACKUP_STEP);
    }

    public BackupStepResponse(String problem) {
        this();
        this.problem = problem;
    }

    public BackupStepResponse(byte[] uploaded) {
        this();
        this.uploaded = uploaded;
    }

    /** Returns the reason for a failure, or an empty string. */
    public String problem() {
        return problem;
    }

    /** Returns the list of uploaded shards, encoded as in a restore point, or the list of histories. */
    public byte[] uploaded() {
        return uploaded;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(problem);
        out.writeBytes(uploaded);
    }

    @Override
    protected void decode(ByteReader in) {
        problem = in.readString();
        uploaded = in.readBytes();
    }
}
