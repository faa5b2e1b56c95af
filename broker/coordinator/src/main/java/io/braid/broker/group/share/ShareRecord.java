package io.braid.broker.group.share;

import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.consumer.ConsumerRecord;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.GroupType;

/** A change to a share group, with the key and value that it has in a consumer group. Immutable. */
record ShareRecord(ConsumerRecord change) implements ConsumerGroupRecord {
    /** The distance between the type of a consumer group record and that of the same record of a share group. */
    private static final byte TYPE_OFFSET = 32;

    static boolean hasType(byte type) {
        return type >= ConsumerRecord.EPOCH + TYPE_OFFSET && type <= ConsumerRecord.TARGETS_COMPLETE + TYPE_OFFSET;
    }

    /** Reads a record. {@code value} is null for a tombstone. */
    static ShareRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        return new ShareRecord(ConsumerRecord.read((byte) (type - TYPE_OFFSET), groupId, key, value));
    }

    @Override
    public GroupType groupType() {
        return GroupType.SHARE;
    }

    @Override
    public String groupId() {
        return change.groupId();
    }

    @Override
    public byte type() {
        return (byte) (change.type() + TYPE_OFFSET);
    }

    @Override
    public boolean isTombstone() {
        return change.isTombstone();
    }

    @Override
    public void writeKey(ByteWriter out) {
        change.writeKey(out);
    }

    @Override
    public void writeValue(ByteWriter out) {
        change.writeValue(out);
    }
}
