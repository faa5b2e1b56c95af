package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * A member of a group.
 *
 * @param instance the instance id, or empty for a dynamic member
 */
public record GroupMember(String id, String instance, String client, String host) {
    void write(ByteWriter out) {
        out.writeString(id);
        out.writeString(instance);
        out.writeString(client);
        out.writeString(host);
    }

    static GroupMember read(ByteReader in) {
        return new GroupMember(in.readString(), in.readString(), in.readString(), in.readString());
    }
}
