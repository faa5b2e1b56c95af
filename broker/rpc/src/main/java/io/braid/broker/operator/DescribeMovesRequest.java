package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the partitions that are moving to another shard. */
public final class DescribeMovesRequest extends VendorMessage {
    private String topic;

    /** @param topic empty for all topics */
    public DescribeMovesRequest(String topic) {
        super(OperatorApis.DESCRIBE_MOVES);
        this.topic = topic;
    }

    public String topic() {
        return topic;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(topic);
    }

    @Override
    protected void decode(ByteReader in) {
        topic = in.readString();
    }
}
