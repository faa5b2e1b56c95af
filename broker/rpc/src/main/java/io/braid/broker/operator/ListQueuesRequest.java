package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests a page of the share groups that have queues, in id order. Any broker gathers it from the others. */
public final class ListQueuesRequest extends VendorMessage {
    public static final int MAX_LIMIT = 1_000;

    private String prefix = "";
    private String after = "";
    private int limit;

    public ListQueuesRequest() {
        super(OperatorApis.LIST_QUEUES);
    }

    public ListQueuesRequest(String prefix, String after, int limit) {
        this();
        this.prefix = prefix;
        this.after = after;
        this.limit = limit;
    }

    public String prefix() {
        return prefix;
    }

    /** Returns the id after which the page starts, or "" for the first page. */
    public String after() {
        return after;
    }

    public int limit() {
        return Math.max(1, Math.min(limit, MAX_LIMIT));
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(prefix);
        out.writeString(after);
        out.writeVarint(limit);
    }

    @Override
    protected void decode(ByteReader in) {
        prefix = in.readString();
        after = in.readString();
        limit = in.readVarint();
    }
}
