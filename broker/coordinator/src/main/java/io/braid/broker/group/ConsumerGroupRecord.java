package io.braid.broker.group;

import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.GroupType;

/**
 * A record of a consumer, streams or share group. A record supersedes earlier ones with
 * the same type and key.
 */
public non-sealed interface ConsumerGroupRecord extends GroupRecord {
    /** Record types from this value to 127 belong to {@link ConsumerProtocol}. */
    byte FIRST_TYPE = 16;

    byte type();

    /** Returns the type of the group to which the record belongs. */
    default GroupType groupType() {
        return GroupType.CONSUMER;
    }

    /** Returns whether the record is a tombstone, which has no value. */
    boolean isTombstone();

    /** Writes the part of the key after the version, type and group id, such as a member id. */
    void writeKey(ByteWriter out);

    /** Writes the part of the value after the version. Not called for tombstones. */
    void writeValue(ByteWriter out);
}
