package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The result of a {@link DeadLetterRequest}: the error that a producer would have received. */
public final class DeadLetterResponse extends ReplicationMessage {
    private Errors error;

    public DeadLetterResponse() {
        this(Errors.NONE);
    }

    public DeadLetterResponse(Errors error) {
        super(ReplicationApis.DEAD_LETTERS);
        this.error = error;
    }

    public Errors error() {
        return error;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeInt16(error.code());
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode(in.readInt16());
    }
}
