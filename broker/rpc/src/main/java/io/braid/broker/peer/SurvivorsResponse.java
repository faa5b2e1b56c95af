package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.BitSet;
import org.apache.kafka.common.protocol.Errors;

/** One page of the offsets that compaction has kept. Every error is retriable. */
public final class SurvivorsResponse extends ReplicationMessage {
    private Errors error = Errors.NONE;
    private long endOffset;
    private BitSet present = new BitSet();

    public SurvivorsResponse() {
        super(ReplicationApis.SURVIVORS);
    }

    public SurvivorsResponse(Errors error) {
        this();
        this.error = error;
    }

    public SurvivorsResponse(long endOffset, BitSet present) {
        this();
        this.endOffset = endOffset;
        this.present = present;
    }

    public Errors error() {
        return error;
    }

    /** Returns the end of the page, which is at most the end of the compacted range. */
    public long endOffset() {
        return endOffset;
    }

    /** Returns one bit per offset, starting at the requested one. */
    public BitSet present() {
        return present;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeVarlong(endOffset);
        out.writeBytes(present.toByteArray());
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSignedInt());
        endOffset = in.readVarlong();
        present = BitSet.valueOf(in.readBytes());
    }
}
