package io.braid.broker.group.record;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;

/**
 * A type of {@link ConsumerGroupRecord}, with the encoding of its value. Immutable.
 *
 * @param index the distance from the first type number of a group type
 * @param hasSubject whether a string, such as a member id, follows the group id in the key
 * @param writer writes the fields and the tagged fields
 * @param <V> the value type
 */
public record RecordType<V>(
        int index, boolean hasSubject, BiConsumer<ByteWriter, V> writer, Function<ByteReader, V> reader) {
    /** Creates a type whose values have no tagged fields. */
    public static <V> RecordType<V> untagged(
            int index, boolean hasSubject, BiConsumer<ByteWriter, V> writer, Function<ByteReader, V> reader) {
        return new RecordType<>(index, hasSubject, writer.andThen((out, value) -> out.writeNoTaggedFields()), in -> {
            V value = reader.apply(in);
            in.skipTaggedFields();
            return value;
        });
    }

    /** Returns the number of this type in the records of a group type. */
    public byte numberIn(GroupType groupType) {
        int first = switch (groupType) {
            case CONSUMER -> ConsumerGroupRecord.FIRST_TYPE;
            case STREAMS -> 32;
            case SHARE -> 48;
            default -> throw new IllegalArgumentException("group_type=" + groupType);
        };
        return (byte) (first + index);
    }

    public ConsumerGroupRecord<V> read(GroupType groupType, String groupId, ByteReader key, ByteReader value) {
        String subject = hasSubject ? key.readString() : "";
        return new ConsumerGroupRecord<>(groupType, groupId, this, subject, value == null ? null : reader.apply(value));
    }
}
