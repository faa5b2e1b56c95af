package io.braid.broker.group.record;

import io.braid.protocol.message.ByteWriter;
import java.util.function.BiConsumer;
import org.apache.kafka.common.GroupType;

/**
 * A record of a consumer, streams or share group. A record supersedes earlier ones with the same type and key.
 * Immutable.
 *
 * @param subject the part of the key after the group id: a member id, a regular expression, or ""
 * @param value null for a tombstone
 * @param <V> the value type
 */
public record ConsumerGroupRecord<V>(
        GroupType groupType, String groupId, RecordType<V> recordType, String subject, V value) implements GroupRecord {
    /** Type numbers from this value to 127 belong to {@code GroupProtocols}. */
    public static final byte FIRST_TYPE = 16;

    /** Returns the type number in the key. */
    public byte type() {
        return recordType.numberIn(groupType);
    }

    public boolean isTombstone() {
        return value == null;
    }

    /** Passes the subject and the value to {@code action} if this record has the given type. */
    @SuppressWarnings("unchecked") // equal record types have the same value type
    public <T> void ifOf(RecordType<T> type, BiConsumer<String, T> action) {
        if (type.equals(recordType)) {
            action.accept(subject, (T) value);
        }
    }

    /** Writes the part of the key after the version, type and group id. */
    public void writeKey(ByteWriter out) {
        if (recordType.hasSubject()) {
            out.writeString(subject);
        }
    }

    /** Writes the part of the value after the version. Not called for tombstones. */
    public void writeValue(ByteWriter out) {
        recordType.writer().accept(out, value);
    }
}
