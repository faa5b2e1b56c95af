package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** One page of groups, sorted by id. */
public final class GroupsPageResponse extends PageResponse {
    private List<Group> groups = List.of();
    private String next = "";

    /** A group, with the fields that ListGroups returns. */
    public record Group(String id, String type, String state, String protocol) {}

    public GroupsPageResponse() {
        this(Errors.NONE);
    }

    public GroupsPageResponse(Errors error) {
        super(PageApis.GROUPS, error);
    }

    /**
     * Creates a successful response.
     *
     * @param next the id after which the next page starts, which need not be in this page; empty if there is no
     *     next page
     */
    public GroupsPageResponse(List<Group> groups, String next) {
        this();
        this.groups = List.copyOf(groups);
        this.next = next;
    }

    public List<Group> groups() {
        return groups;
    }

    public String next() {
        return next;
    }

    @Override
    List<Object> fields() {
        return List.of(groups, next);
    }

    @Override
    void encodePage(ByteWriter out) {
        out.writeList(groups, (to, group) -> {
            to.writeString(group.id());
            to.writeString(group.type());
            to.writeString(group.state());
            to.writeString(group.protocol());
        });
        out.writeString(next);
    }

    @Override
    void decodePage(ByteReader in) {
        groups = in.readList(
                from -> new Group(from.readString(), from.readString(), from.readString(), from.readString()));
        next = in.readString();
    }
}
