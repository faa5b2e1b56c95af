package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The number of records that a redrive has offered again. */
public final class RedriveQueuesResponse extends OperatorResponse {

    private long records;

    public RedriveQueuesResponse() {
        super(OperatorApis.REDRIVE_QUEUES);
    }

    public RedriveQueuesResponse(Errors error, String message) {
        super(OperatorApis.REDRIVE_QUEUES, error, message);
    }

    public RedriveQueuesResponse(long records) {
        this();
        this.records = records;
    }

    public long records() {
        return records;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeVarlong(records);
    }

    @Override
    void decodeBody(ByteReader in) {
        records = in.readVarlong();
    }
}
