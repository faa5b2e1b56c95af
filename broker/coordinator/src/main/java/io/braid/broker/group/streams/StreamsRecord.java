package io.braid.broker.group.streams;

import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.consumer.ConsumerRecord;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.UnknownFormatException;
import java.util.Optional;
import org.apache.kafka.common.GroupType;

/**
 * A change to a streams group. Immutable.
 *
 * <p>From level 10, streams groups use the key and value framing of {@code ConsumerRecord}. {@code StreamsGroupTest}
 * pins the bytes.
 *
 * <pre>
 * Type   Record           Rest of the key     Value
 * 32-36  Shared           As for types 16-20  As for types 16-20. A subscription has no topics
 * 37     TopologyChanged                      StreamsTopology of Streams.schema
 * 38     InstanceChanged  member id           StreamsInstance of Streams.schema
 * </pre>
 *
 * <p>Partition sets hold tasks here. In place of a topic id, the high 64 bits are 0 for active or 1 for standby tasks,
 * and the low 64 bits are the subtopology's position in the topology.
 */
sealed interface StreamsRecord extends ConsumerGroupRecord {
    /** The distance between the type of a consumer group record and that of the same record of a streams group. */
    byte SHARED_OFFSET = 16;

    byte FIRST = ConsumerRecord.EPOCH + SHARED_OFFSET;
    byte LAST_SHARED = ConsumerRecord.TARGETS_COMPLETE + SHARED_OFFSET;
    byte TOPOLOGY = LAST_SHARED + 1;
    byte INSTANCE = LAST_SHARED + 2;

    @Override
    default GroupType groupType() {
        return GroupType.STREAMS;
    }

    /** Reads a record of type {@link #FIRST} or above. {@code value} is null for a tombstone. */
    static StreamsRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        if (type <= LAST_SHARED) {
            return new Shared(ConsumerRecord.read((byte) (type - SHARED_OFFSET), groupId, key, value));
        }
        Optional<ByteReader> present = Optional.ofNullable(value);
        StreamsRecord record =
                switch (type) {
                    case TOPOLOGY -> new TopologyChanged(groupId, present.map(StreamsCodecs::readStreamsTopology));
                    case INSTANCE ->
                        new InstanceChanged(groupId, key.readString(), present.map(StreamsCodecs::readStreamsInstance));
                    default -> throw new UnknownFormatException("group record", type, 0);
                };
        present.ifPresent(ByteReader::skipTaggedFields);
        return record;
    }

    /** A change to the epochs, members or assignments, with the key and value that it has in a consumer group. */
    record Shared(ConsumerRecord change) implements StreamsRecord {
        @Override
        public String groupId() {
            return change.groupId();
        }

        @Override
        public byte type() {
            return (byte) (change.type() + SHARED_OFFSET);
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

    /** The group's topology was set or, if it is empty, deleted. */
    record TopologyChanged(String groupId, Optional<StreamsTopology> topology) implements StreamsRecord {
        @Override
        public byte type() {
            return TOPOLOGY;
        }

        @Override
        public boolean isTombstone() {
            return topology.isEmpty();
        }

        @Override
        public void writeKey(ByteWriter out) {}

        @Override
        public void writeValue(ByteWriter out) {
            StreamsCodecs.writeStreamsTopology(out, topology.orElseThrow());
            out.writeNoTaggedFields();
        }
    }

    /** A member described its instance or, if that is empty, was removed. */
    record InstanceChanged(String groupId, String memberId, Optional<StreamsInstance> instance)
            implements StreamsRecord {
        @Override
        public byte type() {
            return INSTANCE;
        }

        @Override
        public boolean isTombstone() {
            return instance.isEmpty();
        }

        @Override
        public void writeKey(ByteWriter out) {
            out.writeString(memberId);
        }

        @Override
        public void writeValue(ByteWriter out) {
            StreamsCodecs.writeStreamsInstance(out, instance.orElseThrow());
            out.writeNoTaggedFields();
        }
    }
}
