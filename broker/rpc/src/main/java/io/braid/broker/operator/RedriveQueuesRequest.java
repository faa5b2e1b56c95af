package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Offers a share group's dead-lettered records to it again. */
public final class RedriveQueuesRequest extends VendorMessage {

    private String group = "";
    private String topic = "";

    public RedriveQueuesRequest() {
        super(OperatorApis.REDRIVE_QUEUES);
    }

    public RedriveQueuesRequest(String group, String topic) {
        this();
        this.group = group;
        this.topic = topic;
    }

    public String group() {
        return group;
    }

    /** Returns the selected topic, or "" for all topics that the caller may describe. */
    public String topic() {
        return topic;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(group);
        out.writeString(topic);
    }

    @Override
    protected void decode(ByteReader in) {
        group = in.readString();
        topic = in.readString();
    }
}
