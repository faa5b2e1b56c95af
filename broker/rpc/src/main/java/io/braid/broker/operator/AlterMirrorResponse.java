package io.braid.broker.operator;

import io.braid.controller.MirrorCodecs;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The outcome of an {@link AlterMirrorRequest}. The responding broker's metadata already reflects the change. */
public final class AlterMirrorResponse extends OperatorResponse {
    private long promotionId;
    private List<String> warnings = List.of();

    public AlterMirrorResponse() {
        super(OperatorApis.ALTER_MIRROR);
    }

    public AlterMirrorResponse(Errors error, String message) {
        super(OperatorApis.ALTER_MIRROR, error, message);
    }

    public AlterMirrorResponse(long promotionId, List<String> warnings) {
        this();
        this.promotionId = promotionId;
        this.warnings = List.copyOf(warnings);
    }

    /** Returns the promotion to follow in the link's status, or 0 if the topics are already promoted. */
    public long promotionId() {
        return promotionId;
    }

    /** Returns sentences for the user, for example about client settings that have no effect. */
    public List<String> warnings() {
        return warnings;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeVarlong(promotionId);
        MirrorCodecs.writeStrings(out, warnings);
    }

    @Override
    void decodeBody(ByteReader in) {
        promotionId = in.readVarlong();
        warnings = MirrorCodecs.readStrings(in);
    }
}
