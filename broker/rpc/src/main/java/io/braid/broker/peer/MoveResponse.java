package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The committed offsets of a copy. INVALID_TXN_STATE means that the copy can never be completed; other errors are retriable. */
public final class MoveResponse extends ReplicationMessage {
    public static final int NOT_READY = -1;

    private Errors error = Errors.NONE;
    private long logStartOffset;
    private long endOffset;
    private int readyEpoch = NOT_READY;

    public MoveResponse() {
        super(ReplicationApis.MOVE);
    }

    public MoveResponse(Errors error) {
        this();
        this.error = error;
    }

    public MoveResponse(long logStartOffset, long endOffset, int readyEpoch) {
        this();
        this.logStartOffset = logStartOffset;
        this.endOffset = endOffset;
        this.readyEpoch = readyEpoch;
    }

    public Errors error() {
        return error;
    }

    public long logStartOffset() {
        return logStartOffset;
    }

    public long endOffset() {
        return endOffset;
    }

    /** Returns the leader epoch in which the target accepted the handover, or {@link #NOT_READY}. */
    public int readyEpoch() {
        return readyEpoch;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeVarlong(logStartOffset);
        out.writeVarlong(endOffset);
        out.writeSigned(readyEpoch);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSignedInt());
        logStartOffset = in.readVarlong();
        endOffset = in.readVarlong();
        readyEpoch = in.readSignedInt();
    }
}
