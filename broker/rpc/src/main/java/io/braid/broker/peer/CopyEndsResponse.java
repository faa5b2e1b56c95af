package io.braid.broker.peer;

import io.braid.broker.link.CopyEnd;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** The end of each partition of a {@link CopyEndsRequest} in order, or a retriable error. */
public final class CopyEndsResponse extends ReplicationMessage {
    private String error = "";
    private List<CopyEnd> ends = List.of();

    public CopyEndsResponse() {
        super(ReplicationApis.COPY_ENDS);
    }

    public CopyEndsResponse(String error, List<CopyEnd> ends) {
        this();
        this.error = error;
        this.ends = List.copyOf(ends);
    }

    /** Returns the error message, or "". */
    public String error() {
        return error;
    }

    public List<CopyEnd> ends() {
        return ends;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(error);
        out.writeList(ends, (to, end) -> {
            to.writeSigned(end.endOffset());
            to.writeVarint(end.openTransactions());
            to.writeSigned(end.firstOpenOffset());
            to.writeSigned(end.lastTimestampMs());
            to.writeString(end.fault());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        error = in.readString();
        ends = in.readList(from -> new CopyEnd(
                from.readSigned(), from.readVarint(), from.readSigned(), from.readSigned(), from.readString()));
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        for (CopyEnd end : ends) {
            out.writeSigned(end.sourceEpoch());
            out.writeSigned(end.lastCrc());
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        List<CopyEnd> extended = new ArrayList<>();
        for (CopyEnd end : ends) {
            extended.add(end.withLastBatch((int) in.readSigned(), (int) in.readSigned()));
        }
        ends = extended;
    }
}
