package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the state of a share group's queues. Any broker gathers it from the others. */
public final class DescribeQueuesRequest extends VendorMessage {
    public static final int MAX_LIMIT = 1_000;

    private String group = "";
    private String topic = "";
    private int limit;

    public DescribeQueuesRequest() {
        super(OperatorApis.DESCRIBE_QUEUES);
    }

    public DescribeQueuesRequest(String group, String topic, int limit) {
        this();
        this.group = group;
        this.topic = topic;
        this.limit = limit;
    }

    public String group() {
        return group;
    }

    /** Returns the selected topic, or "" for all topics that the caller may describe. */
    public String topic() {
        return topic;
    }

    /** Returns the maximum length of each list in the report. */
    public int limit() {
        return Math.max(1, Math.min(limit, MAX_LIMIT));
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(group);
        out.writeString(topic);
        out.writeVarint(limit);
    }

    @Override
    protected void decode(ByteReader in) {
        group = in.readString();
        topic = in.readString();
        limit = in.readVarint();
    }
}
