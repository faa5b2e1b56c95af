package io.braid.broker.peer;

import io.braid.broker.transaction.Joined;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** Indicates whether the participant was added and will be notified when the transaction ends. */
public final class TransactionJoinResponse extends ReplicationMessage {
    private Joined joined = Joined.failed(Errors.UNKNOWN_SERVER_ERROR);

    public TransactionJoinResponse() {
        super(ReplicationApis.TRANSACTION_JOIN);
    }

    public TransactionJoinResponse(Joined joined) {
        this();
        this.joined = joined;
    }

    public Joined joined() {
        return joined;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(joined.error().code());
        out.writeSigned(joined.stamp());
    }

    @Override
    protected void decode(ByteReader in) {
        joined = new Joined(Errors.forCode((short) in.readSigned()), in.readSigned());
    }
}
