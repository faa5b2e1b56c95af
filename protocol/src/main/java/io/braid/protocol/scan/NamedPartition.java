package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.Uuid;

/** A partition that a pattern matches. */
public record NamedPartition(String topic, Uuid topicId, int partition) {
    private static final int OBJECT_BYTES = 96;

    public int slot() {
        return PatternSlots.slotOf(topic, partition);
    }

    /** Returns the estimated heap usage, which exceeds the encoded size. */
    public int bytes() {
        return OBJECT_BYTES + topic.length();
    }

    void write(ByteWriter out) {
        out.writeString(topic);
        out.writeUuid(topicId);
        out.writeVarint(partition);
    }

    static NamedPartition read(ByteReader in) {
        return new NamedPartition(in.readString(), in.readUuid(), in.readVarint());
    }
}
