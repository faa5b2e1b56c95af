package io.braid.broker;

import io.braid.broker.config.OrphanRetention;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.retention.LocalRetention;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionHolds;
import io.braid.log.retention.RetentionPolicy;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Resolves the retention settings of topics from one metadata image, and remembers which have changed recently.
 * Immutable.
 */
final class TopicRetention implements RetentionPolicy {
    /** Searching each segment for more topics than this costs more than checking all topics. */
    private static final int MAX_CHANGED_TOPICS = 64;

    private final NodeRuntime runtime;
    private final ClusterImage image;
    private final TopicSettingsCache settings;
    private final ExpiryKeys expiryKeys;
    /** The image version from which all changes are listed. */
    private final long completeFrom;
    /** The most recent changes, oldest first. */
    private final List<Change> changes;

    private final RetentionHolds requested;

    private record Change(long version, Uuid topic) {}

    TopicRetention(NodeRuntime runtime, ClusterImage image, TopicSettingsCache settings, ExpiryKeys expiryKeys) {
        this(runtime, image, settings, expiryKeys, image.version(), List.of(), RetentionHolds.NONE);
    }

    private TopicRetention(
            NodeRuntime runtime,
            ClusterImage image,
            TopicSettingsCache settings,
            ExpiryKeys expiryKeys,
            long completeFrom,
            List<Change> changes,
            RetentionHolds requested) {
        this.requested = requested;
        this.runtime = runtime;
        this.image = image;
        this.settings = settings;
        this.expiryKeys = expiryKeys;
        this.completeFrom = completeFrom;
        this.changes = changes;
    }

    /** Returns the settings of a later image. The cost is proportional to the changes. */
    TopicRetention updatedTo(ClusterImage later) {
        if (later.version() == image.version()) {
            return this;
        }
        ImageChanges changed = later.recentChangesSince(image).orElse(null);
        if (changed == null || changed.configsChanged() || changed.mirrorStatesChanged()) {
            return new TopicRetention(
                    runtime, later, settings, expiryKeys); // rules, broker defaults and promotions apply to any topic
        }
        List<Change> all = new ArrayList<>(changes);
        for (TopicImage topic : changed.topicsChanged()) {
            if (image.topic(topic.id())
                    .filter(old -> old.configs().equals(topic.configs())
                            && old.isMirrored() == topic.isMirrored()
                            && old.isOrphanedCopy() == topic.isOrphanedCopy())
                    .isEmpty()) {
                all.add(new Change(later.version(), topic.id()));
            }
        }
        int dropped = Math.max(0, all.size() - MAX_CHANGED_TOPICS);
        long from = dropped == 0 ? completeFrom : all.get(dropped - 1).version();
        return new TopicRetention(
                runtime, later, settings, expiryKeys, from, List.copyOf(all.subList(dropped, all.size())), requested);
    }

    @Override
    public Retention of(Uuid topic) {
        return image.peekTopic(topic).map(this::of).orElse(Retention.UNKNOWN);
    }

    @Override
    public Optional<LocalRetention> local(Uuid id) {
        return image.peekTopic(id).map(topic -> {
            TopicSettings found =
                    settings.of(image, topic); // A coordinator must be able to load its state while the store is down.
            return topic.internal() && !topic.isStaged()
                    ? LocalRetention.UNLIMITED
                    : new LocalRetention(found.localRetentionMs(), found.localRetentionBytes());
        });
    }

    @Override
    public RetentionPolicy with(RetentionHolds holds) {
        return new TopicRetention(runtime, image, settings, expiryKeys, completeFrom, changes, holds);
    }

    /** Ignores the holds on topics whose {@code retention.ms} somebody has chosen. */
    @Override
    public RetentionHolds holds() {
        return new RetentionHolds() {
            @Override
            public long offset(Uuid topic, int storedAs) {
                return unlessChosen(topic, requested.offset(topic, storedAs));
            }

            @Override
            public long logOffset(Uuid topic) {
                return unlessChosen(topic, requested.logOffset(topic));
            }
        };
    }

    private long unlessChosen(Uuid id, long held) {
        return held == RetentionHolds.NOTHING
                        || image.peekTopic(id)
                                .filter(topic -> settings.of(image, topic).retentionChosen())
                                .isPresent()
                ? RetentionHolds.NOTHING
                : held;
    }

    @Override
    public ExpiryMarks.Selections selections() {
        return expiryKeys.in(image);
    }

    @Override
    public long version() {
        return image.version();
    }

    @Override
    public Optional<Set<Uuid>> changedSince(long version) {
        if (version < completeFrom || version > image.version()) {
            return Optional.empty();
        }
        return Optional.of(changes.stream()
                .filter(change -> change.version() > version)
                .map(Change::topic)
                .collect(Collectors.toSet()));
    }

    /**
     * Caps the time at the wall clock. A shard's clock stays ahead after the wall clock is set back, which must not
     * make records expire early.
     */
    @Override
    public long referenceTimeMs(long nowMs) {
        return Math.min(nowMs, runtime.wallMs());
    }

    private Retention of(TopicImage topic) {
        TopicSettings found = settings.of(image, topic);
        // The log start offsets of a mirrored topic follow its source, and queues bound their own logs.
        return found.delete()
                        && (!topic.isMirrored() || OrphanRetention.applies(image, topic))
                        && !topic.isQueueState()
                        && !RetentionPause.covers(image, topic)
                ? new Retention(found.retentionMs(), found.retentionBytes(), found.segmentMs(), found.segmentBytes())
                : Retention.UNLIMITED;
    }
}
