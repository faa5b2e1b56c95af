package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.Collection;
import java.util.List;

/** Requests one page of the groups that a broker coordinates, sorted by id. */
public final class GroupsPageRequest extends VendorMessage {
    private String prefix = "";
    private String after = "";
    private List<String> states = List.of();
    private List<String> types = List.of();

    public GroupsPageRequest() {
        super(PageApis.GROUPS);
    }

    /**
     * Creates a request.
     *
     * @param prefix the required prefix of the group ids
     * @param after the page starts after this id; empty for the first page
     * @param states the states to include, named as in ListGroups; empty for all
     * @param types the types to include; empty for all
     */
    public GroupsPageRequest(String prefix, String after, Collection<String> states, Collection<String> types) {
        this();
        this.prefix = prefix;
        this.after = after;
        this.states = List.copyOf(states);
        this.types = List.copyOf(types);
    }

    public String prefix() {
        return prefix;
    }

    public String after() {
        return after;
    }

    public List<String> states() {
        return states;
    }

    public List<String> types() {
        return types;
    }

    @Override
    public GroupsPageRequest duplicate() {
        return new GroupsPageRequest(prefix, after, states, types);
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(prefix);
        out.writeString(after);
        out.writeList(states, ByteWriter::writeString);
        out.writeList(types, ByteWriter::writeString);
    }

    @Override
    protected void decode(ByteReader in) {
        prefix = in.readString();
        after = in.readString();
        states = in.readList(ByteReader::readString);
        types = in.readList(ByteReader::readString);
    }
}
