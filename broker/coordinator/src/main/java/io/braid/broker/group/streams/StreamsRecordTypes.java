package io.braid.broker.group.streams;

import io.braid.broker.group.record.RecordType;

/**
 * The record types that only streams groups have.
 *
 * <p>From level 10, streams groups use the key and value framing of {@code RecordTypes}. {@code StreamsGroupTest}
 * pins the bytes.
 *
 * <pre>
 * Type   Record           Rest of the key     Value
 * 32-36  RecordTypes      As for types 16-20  As for types 16-20. A subscription has no topics
 * 37     TOPOLOGY                             StreamsTopology of Streams.schema
 * 38     INSTANCE         member id           StreamsInstance of Streams.schema
 * </pre>
 *
 * <p>Partition sets hold tasks here. In place of a topic id, the high 64 bits are 0 for active or 1 for standby tasks,
 * and the low 64 bits are the subtopology's position in the topology.
 */
final class StreamsRecordTypes {
    /** The group's topology. */
    static final RecordType<StreamsTopology> TOPOLOGY =
            RecordType.untagged(5, false, StreamsCodecs::writeStreamsTopology, StreamsCodecs::readStreamsTopology);

    /** The instance in which a member runs. */
    static final RecordType<StreamsInstance> INSTANCE =
            RecordType.untagged(6, true, StreamsCodecs::writeStreamsInstance, StreamsCodecs::readStreamsInstance);

    private StreamsRecordTypes() {}
}
