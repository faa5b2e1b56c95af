package io.braid.broker.group.streams;

import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.consumer.ConsumerRecord;
import io.braid.broker.group.streams.StreamsTopology.InternalTopic;
import io.braid.broker.group.streams.StreamsTopology.Subtopology;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.UnknownFormatException;
import java.util.Map;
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
 * 37     TopologyChanged                      topology epoch varint, list of subtopologies in id order (id string,
 *                                               list of source topics, list of internal repartition source topics,
 *                                               list of repartition sink topics, list of internal changelog topics,
 *                                               list of copartition groups as lists of topics)
 * 38     InstanceChanged  member id           process id string, endpoint bool (if true: host string, port varint),
 *                                               list of client tags (key string, value string)
 * </pre>
 *
 * <p>A topic is a string. An internal topic is a name string, a partition count varint (0 if derived), a replication
 * factor signed, and a list of configs (key string, value string).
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
                    case TOPOLOGY -> new TopologyChanged(groupId, present.map(TopologyChanged::read));
                    case INSTANCE -> new InstanceChanged(groupId, key.readString(), present.map(InstanceChanged::read));
                    default -> throw new UnknownFormatException("group record", type, 0);
                };
        present.ifPresent(ByteReader::skipTaggedFields);
        return record;
    }

    private static void writePair(ByteWriter out, Map.Entry<String, String> pair) {
        out.writeString(pair.getKey());
        out.writeString(pair.getValue());
    }

    private static Map.Entry<String, String> readPair(ByteReader in) {
        return Map.entry(in.readString(), in.readString());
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
            out.writeVarint(topology.orElseThrow().epoch());
            out.writeList(topology.orElseThrow().subtopologies(), TopologyChanged::writeSubtopology);
            out.writeNoTaggedFields();
        }

        private static void writeSubtopology(ByteWriter out, Subtopology subtopology) {
            out.writeString(subtopology.id());
            out.writeList(subtopology.sourceTopics(), ByteWriter::writeString);
            out.writeList(subtopology.repartitionSources(), TopologyChanged::writeTopic);
            out.writeList(subtopology.repartitionSinks(), ByteWriter::writeString);
            out.writeList(subtopology.changelogs(), TopologyChanged::writeTopic);
            out.writeList(subtopology.copartitionGroups(), (to, group) -> to.writeList(group, ByteWriter::writeString));
        }

        private static void writeTopic(ByteWriter out, InternalTopic topic) {
            out.writeString(topic.name());
            out.writeVarint(topic.partitions());
            out.writeSigned(topic.replicationFactor());
            out.writeList(topic.configs(), StreamsRecord::writePair);
        }

        private static StreamsTopology read(ByteReader in) {
            return new StreamsTopology(in.readVarint(), in.readList(TopologyChanged::readSubtopology));
        }

        private static Subtopology readSubtopology(ByteReader in) {
            return new Subtopology(
                    in.readString(),
                    in.readList(ByteReader::readString),
                    in.readList(TopologyChanged::readTopic),
                    in.readList(ByteReader::readString),
                    in.readList(TopologyChanged::readTopic),
                    in.readList(from -> from.readList(ByteReader::readString)));
        }

        private static InternalTopic readTopic(ByteReader in) {
            return new InternalTopic(
                    in.readString(), in.readVarint(), in.readSignedInt(), in.readList(StreamsRecord::readPair));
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
            StreamsInstance value = instance.orElseThrow();
            out.writeString(value.processId());
            out.writeBoolean(value.endpoint().isPresent());
            value.endpoint().ifPresent(endpoint -> {
                out.writeString(endpoint.host());
                out.writeVarint(endpoint.port());
            });
            out.writeList(value.tags(), StreamsRecord::writePair);
            out.writeNoTaggedFields();
        }

        private static StreamsInstance read(ByteReader in) {
            return new StreamsInstance(
                    in.readString(),
                    in.readBoolean()
                            ? Optional.of(new StreamsInstance.Endpoint(in.readString(), in.readVarint()))
                            : Optional.empty(),
                    in.readList(StreamsRecord::readPair));
        }
    }
}
