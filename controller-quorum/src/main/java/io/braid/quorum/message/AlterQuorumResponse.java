package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** Reports whether the desired set of controllers was changed. The Raft group follows within seconds. */
public final class AlterQuorumResponse extends VendorResponse {
    private int generation = -1;

    public AlterQuorumResponse() {
        super(VendorApis.ALTER_QUORUM);
    }

    public AlterQuorumResponse(Errors error, String message, Leader leader, int generation) {
        super(VendorApis.ALTER_QUORUM, error, message, leader);
        this.generation = generation;
    }

    /** Returns the generation of the added or replaced controller, or -1. */
    public int generation() {
        return generation;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        out.writeSigned(generation);
    }

    @Override
    protected void decodeBody(ByteReader in) {
        generation = in.readSignedInt();
    }
}
