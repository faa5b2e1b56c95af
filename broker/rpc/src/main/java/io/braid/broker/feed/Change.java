package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * A partition that has data or has changed, or for which a group has committed an offset.
 *
 * @param group "" unless the change is a committed offset
 */
public record Change(String group, String topic, int partition) {
    static void write(ByteWriter out, Change change) {
        out.writeString(change.group);
        out.writeString(change.topic);
        out.writeVarint(change.partition);
    }

    static Change read(ByteReader in) {
        return new Change(in.readString(), in.readString(), in.readVarint());
    }
}
