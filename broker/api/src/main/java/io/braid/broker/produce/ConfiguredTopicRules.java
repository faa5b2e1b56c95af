package io.braid.broker.produce;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.quota.StoredLimits;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;

/** Derives topic rules from topic configs. Thread-safe. */
public final class ConfiguredTopicRules implements TopicRules {
    private static final String PRODUCERS_CHOICE = "producer";
    private static final String UNCOMPRESSED = "uncompressed";
    private static final int MAX_ENTRIES = 10_000;

    private final TopicSettingsCache settings;
    private final StoredLimits stored;
    private final ReservedHeader reserved;
    private final Map<TopicSettings, Settings> derived = new ConcurrentHashMap<>();
    /** Caches the last result, because most requests use the same settings and hashing them is slow. */
    private volatile Derived last;

    private record Derived(TopicSettings from, Settings settings) {}

    public ConfiguredTopicRules(TopicSettingsCache settings, StoredLimits stored, ReservedHeader reserved) {
        this.reserved = reserved;
        this.settings = settings;
        this.stored = stored;
    }

    @Override
    public Optional<String> writeBlock(ClusterImage image, TopicImage topic) {
        return stored.writeBlock(image, topic.name());
    }

    @Override
    public void onAppended(String topic, long bytes) {
        stored.onAppended(topic, bytes);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the map lookup finds equal instances
    public Settings of(ClusterImage image, TopicImage topic) {
        TopicSettings s = settings.of(image, topic);
        Derived last = this.last;
        if (last == null || last.from() != s) {
            last = new Derived(s, lookUp(s));
            this.last = last;
        }
        return last.settings();
    }

    private Settings lookUp(TopicSettings s) {
        Settings known = derived.get(s);
        if (known == null) {
            if (derived.size() >= MAX_ENTRIES) {
                derived.clear();
            }
            known = derive(s);
            derived.put(s, known);
        }
        return known;
    }

    private Settings derive(TopicSettings s) {
        return new Settings(
                new BatchRules(
                        s.maxMessageBytes(),
                        s.logAppendTime(),
                        s.timestampBeforeMaxMs(),
                        s.timestampAfterMaxMs(),
                        s.compact(),
                        codec(s.compressionType()),
                        s.maxDecompressedMessageBytes(),
                        s.delete() && s.retentionMs() >= 0 ? s.retentionMs() : Long.MAX_VALUE,
                        reserved,
                        null,
                        null),
                s.acksAll(),
                s.acksLeader(),
                Stream.of(s.keySchema(), s.valueSchema())
                        .filter(part -> part.validation() != SchemaValidation.NONE)
                        .toList(),
                s.keyIndex());
    }

    /** Returns the codec, or null to keep the producer's. */
    private static CompressionType codec(String name) {
        return switch (name) {
            case PRODUCERS_CHOICE -> null;
            case UNCOMPRESSED -> CompressionType.NONE;
            default -> CompressionType.forName(name);
        };
    }
}
