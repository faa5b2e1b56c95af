package io.braid.broker.group.decision;

import io.braid.broker.coordinator.RecordFormat;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.record.GroupRecord;
import io.braid.image.ClusterImage;
import java.util.function.Supplier;

/**
 * Converts records to and from the keys and values of {@code __consumer_offsets}; docs/internals/on-disk-format.md describes the
 * layouts. Reads both, and writes Kafka's. Thread-safe.
 */
public final class RecordCodec implements RecordFormat<GroupRecord> {
    private final LegacyLayout legacy;
    private final RecordLayout<GroupRecord> kafka;

    public RecordCodec(GroupProtocols protocols, Supplier<ClusterImage> image) {
        this.legacy = new LegacyLayout(protocols, image);
        this.kafka = new KafkaLayout(protocols);
    }

    @Override
    public RecordLayout<GroupRecord> layout() {
        return kafka;
    }

    @Override
    public boolean wasOutdated(byte[] key) {
        return LegacyLayout.matches(key);
    }

    @Override
    public GroupRecord read(byte[] key, byte[] value) {
        return LegacyLayout.matches(key) ? legacy.read(key, value) : kafka.read(key, value);
    }
}
