package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** For each participant in the order of the request: NONE when the transaction is over for it, else the coordinator comes again. */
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
