package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;

/** Requests a group's summary and one page of its members from its coordinator. */
public final class GroupMembersRequest extends VendorMessage {
    private String group = "";
    private int from;

    public GroupMembersRequest() {
        super(PageApis.GROUP_MEMBERS);
    }

    /**
     * Creates a request.
     *
     * @param from the number of members to skip, in the group's order
     */
    public GroupMembersRequest(String group, int from) {
        this();
        this.group = group;
        this.from = from;
    }

    public String group() {
        return group;
    }

    public int from() {
        return from;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(group);
        out.writeVarint(from);
    }

    @Override
    protected void decode(ByteReader in) {
        group = in.readString();
        from = in.readVarint();
        if (from < 0) {
            throw new MalformedException("the index of the first member is negative: " + from);
        }
    }
}
