package io.braid.broker.group;

import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.RecordType;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.UnknownFormatException;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;

/**
 * The protocols in which the broker computes the assignment. They let a core create groups and read records without
 * depending on the packages that implement them. Immutable.
 */
public record GroupProtocols(List<Protocol> protocols) {
    /**
     * The protocol of one group type.
     *
     * @param groups creates an empty group with the given id
     */
    public record Protocol(GroupType type, List<RecordType<?>> recordTypes, Function<String, ConsumerGroup> groups) {}

    /** Creates an empty group, to which {@link GroupState#apply} then applies its first record. */
    ConsumerGroup newGroup(GroupType type, String groupId) {
        Protocol found = protocols.stream()
                .filter(protocol -> protocol.type() == type)
                .findFirst()
                .orElseThrow();
        return found.groups().apply(groupId);
    }

    /**
     * Reads a record of type {@link ConsumerGroupRecord#FIRST_TYPE} or above.
     *
     * @param key the output of {@link ConsumerGroupRecord#writeKey}
     * @param value the output of {@link ConsumerGroupRecord#writeValue}, or null for a tombstone
     */
    public ConsumerGroupRecord<?> read(byte type, String groupId, ByteReader key, ByteReader value) {
        for (Protocol protocol : protocols) {
            for (RecordType<?> recordType : protocol.recordTypes()) {
                if (recordType.numberIn(protocol.type()) == type) {
                    return recordType.read(protocol.type(), groupId, key, value);
                }
            }
        }
        throw new UnknownFormatException("group record", type, 0);
    }
}
