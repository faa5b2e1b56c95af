package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * One error code per participant, in request order. NONE means that the participant has completed the transaction; for
 * any other code, the coordinator retries.
 */
public final class TransactionEndResponse extends ReplicationMessage {
    private List<Errors> errors = List.of();

    public TransactionEndResponse() {
        super(ReplicationApis.TRANSACTION_END);
    }

    public TransactionEndResponse(List<Errors> errors) {
        this();
        this.errors = List.copyOf(errors);
    }

    public List<Errors> errors() {
        return errors;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeList(errors, (to, error) -> to.writeSigned(error.code()));
    }

    @Override
    protected void decode(ByteReader in) {
        errors = in.readList(from -> Errors.forCode((short) from.readSigned()));
    }
}
