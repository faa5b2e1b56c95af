package io.braid.client;

import io.braid.client.annotation.Internal;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Offsets that carry the ids of their topics through {@link MemberOffsets}, whose components are released. They equal
 * any map with the same entries. Immutable.
 */
@Internal
public final class IdentifiedOffsets extends AbstractMap<TopicPartition, OffsetAndMetadata> {
    private final Map<TopicPartition, OffsetAndMetadata> offsets;
    private final Map<String, Uuid> topicIds;
    private final long metadataVersion;

    public IdentifiedOffsets(
            Map<TopicPartition, OffsetAndMetadata> offsets, Map<String, Uuid> topicIds, long metadataVersion) {
        this.offsets = Map.copyOf(offsets);
        this.topicIds = Map.copyOf(topicIds);
        this.metadataVersion = metadataVersion;
    }

    /** Returns a member's offsets, which have no ids if the application has created them. */
    public static IdentifiedOffsets of(MemberOffsets read) {
        return read.offsets() instanceof IdentifiedOffsets identified
                ? identified
                : new IdentifiedOffsets(read.offsets(), Map.of(), 0);
    }

    /** Returns the known ids by topic name. */
    public Map<String, Uuid> topicIds() {
        return topicIds;
    }

    /** Returns a metadata version by which the topics had been created, or 0 on Kafka. */
    public long metadataVersion() {
        return metadataVersion;
    }

    @Override
    public OffsetAndMetadata get(Object partition) {
        return offsets.get(partition);
    }

    @Override
    public boolean containsKey(Object partition) {
        return offsets.containsKey(partition);
    }

    @Override
    public Set<Map.Entry<TopicPartition, OffsetAndMetadata>> entrySet() {
        return offsets.entrySet();
    }
}
