package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the brokers, pools and shards in a broker's metadata image. */
public final class DescribeShardsRequest extends VendorMessage {
    private String topic = "";

    public DescribeShardsRequest() {
        super(OperatorApis.DESCRIBE_SHARDS);
    }

    /**
     * Creates a request.
     *
     * @param topic if not empty, the response also lists the topics that share a pool with this topic, which
     *     requires a scan of all topics
     */
    public DescribeShardsRequest(String topic) {
        this();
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
