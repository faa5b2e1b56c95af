package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests one sorted page of a group's assigned or committed partitions from its coordinator. */
public final class GroupPartitionsRequest extends VendorMessage {
    private String group = "";
    private PartitionCursor from = PartitionCursor.START;
    private boolean sumsOnly;
    private boolean acceptsRecent;

    public GroupPartitionsRequest() {
        super(PageApis.GROUP_PARTITIONS);
    }

    /**
     * Creates a request.
     *
     * @param sumsOnly whether to return only the page's total lag, without the partitions
     */
    public GroupPartitionsRequest(String group, PartitionCursor from, boolean sumsOnly) {
        this();
        this.group = group;
        this.from = from;
        this.sumsOnly = sumsOnly;
    }

    /**
     * Creates a request for a page's total lag.
     *
     * @param acceptsRecent whether the page may cover an entire wide topic with the coordinator's last periodic measurement
     */
    public static GroupPartitionsRequest sum(String group, PartitionCursor from, boolean acceptsRecent) {
        GroupPartitionsRequest request = new GroupPartitionsRequest(group, from, true);
        request.acceptsRecent = acceptsRecent;
        return request;
    }

    public boolean acceptsRecent() {
        return acceptsRecent;
    }

    public String group() {
        return group;
    }

    public PartitionCursor from() {
        return from;
    }

    public boolean sumsOnly() {
        return sumsOnly;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(group);
        from.write(out);
        out.writeBoolean(sumsOnly);
    }

    @Override
    protected void decode(ByteReader in) {
        group = in.readString();
        from = PartitionCursor.read(in);
        sumsOnly = in.readBoolean();
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (acceptsRecent) {
            out.writeBoolean(true);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        acceptsRecent = in.readBoolean();
    }
}
