package io.braid.broker.group;

import io.braid.broker.coordinator.RecordFormat;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import java.util.function.Supplier;

/**
 * Converts records to and from the keys and values of {@code __consumer_offsets}; docs/internals/on-disk-format.md describes the
 * layouts. Writes only layouts that every broker in the cluster can read. Thread-safe.
 */
final class RecordCodec implements RecordFormat<GroupRecord> {
    private final RecordLayout<GroupRecord> first;
    private final RecordLayout<GroupRecord> kafka;
    private final Supplier<ClusterImage> image;

    RecordCodec(GroupProtocols protocols, Supplier<ClusterImage> image) {
        this.first = new LegacyLayout(protocols, image);
        this.kafka = new KafkaLayout(protocols);
        this.image = image;
    }

    @Override
    public RecordLayout<GroupRecord> layout() {
        return writesNewest() ? kafka : first;
    }

    @Override
    public boolean writesNewest() {
        return image.get().metadataVersion() >= MetadataVersion.KAFKA_GROUP_RECORDS;
    }

    @Override
    public boolean wasOutdated(byte[] key) {
        return LegacyLayout.matches(key);
    }

    @Override
    public GroupRecord read(byte[] key, byte[] value) {
        return (LegacyLayout.matches(key) ? first : kafka).read(key, value);
    }
}
