package io.braid.broker.cleaner;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.Original;
import io.braid.log.compact.TopicCompaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The compaction settings of the topics in one metadata image. Internal topics are excluded because they limit their
 * own size. Immutable.
 */
public record CompactedTopics(
        ClusterImage image, TopicSettingsCache settings, long version, boolean compactsAny, List<Original> originals)
        implements CompactionPolicy {
    /**
     * Returns a supplier of the current settings for one thread. Their version changes only if the compaction of a topic
     * may have changed, because a new version makes the cleaner examine every segment.
     */
    public static Supplier<CompactedTopics> following(Supplier<ClusterImage> images, TopicSettingsCache settings) {
        CompactedTopics[] last = {null};
        return () -> {
            ClusterImage image = images.get();
            last[0] = last[0] == null ? ofAll(image, settings) : last[0].next(image);
            return last[0];
        };
    }

    /** Reads no topics. An override may cancel a rule or a default, in which case the cleaner only finds no work. */
    private static CompactedTopics ofAll(ClusterImage image, TopicSettingsCache settings) {
        Predicate<Configs> compacts =
                configs -> settings.withOverrides(image, configs).compact();
        boolean any = image.sumOverTopics(shape -> !shape.internal() && compacts.test(shape.configs()) ? 1 : 0) > 0
                || image.prefixRules().outermostPrefixes(compacts).stream()
                        .anyMatch(prefix -> !image.topicNames(prefix, "").isEmpty());
        return new CompactedTopics(image, settings, image.version(), any, List.of());
    }

    private CompactedTopics next(ClusterImage now) {
        ImageChanges changes = now.recentChangesSince(image).orElse(null);
        if (changes == null || changes.configsChanged() || !now.prefixRules().equals(image.prefixRules())) {
            return compactsAny
                    ? new CompactedTopics(now, settings, now.version(), true, List.of())
                    : ofAll(now, settings);
        }
        boolean changed = Stream.concat(changes.topicsCreated().stream(), changes.topicsChanged().stream())
                .anyMatch(topic -> isCompacted(now, settings, topic));
        return new CompactedTopics(now, settings, changed ? now.version() : version, compactsAny || changed, List.of());
    }

    private static boolean isCompacted(ClusterImage image, TopicSettingsCache settings, TopicImage topic) {
        return !topic.internal() && settings.of(image, topic).compact();
    }

    @Override
    public Optional<TopicCompaction> of(Uuid topic) {
        return image.peekTopic(topic)
                .filter(found -> !found.internal() && !isBeingCopied(found) && !RetentionPause.covers(image, found))
                .map(found -> settings.of(image, found))
                .filter(TopicSettings::compact)
                .map(TopicSettings::compaction);
    }

    /** A move must find the tombstones and markers of the records that it has already copied. */
    private static boolean isBeingCopied(TopicImage topic) {
        return topic.relocations().anyActive(relocation -> relocation.incoming().isPresent());
    }

    /** Returns the policy for a shard whose leftovers have these originals. */
    CompactedTopics with(List<Original> ofShard) {
        return new CompactedTopics(image, settings, version, compactsAny, ofShard);
    }
}
