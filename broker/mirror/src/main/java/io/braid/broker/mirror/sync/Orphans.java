package io.braid.broker.mirror.sync;

import io.braid.broker.config.OrphanRetention;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes copies whose source topics were deleted or replaced, once they have no records. Owned by the sync thread;
 * blocks.
 *
 * <p>Such deletions are routine, and topics of different generations share no shape in the metadata. The link's
 * generation therefore changes only when a new copy might get the id of a deleted one.
 */
final class Orphans {
    private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);
    private static final int MAX_WAITING = 10_000;
    private static final int MAX_DELETED_IDS = 50_000;

    private final LocalLink local;
    private final CopyContents contents;
    private final TopicSettingsCache settings;

    /** The source's last state of the orphans that may still turn out empty, least recently checked first. */
    private final Map<String, SourceTopic> waiting = new LinkedHashMap<>();

    private boolean overflowed;

    /** The source ids of the copies that were deleted in this generation. */
    private final Set<Uuid> deletedIds = new HashSet<>();

    /** Whether {@link #deletedIds} is complete, although an earlier driver may have deleted copies too. */
    private boolean knowsDeletedIds;

    Orphans(LocalLink local, CopyContents contents, TopicSettingsCache settings) {
        this.local = local;
        this.contents = contents;
        this.settings = settings;
    }

    /** Returns whether only a complete round will check all waiting orphans again. */
    boolean overflowed() {
        return overflowed;
    }

    void onCompleteRound() {
        waiting.clear();
        overflowed = false;
    }

    /** Returns the next page of orphans to check again. */
    List<SourceTopic> waiting() {
        return waiting.values().stream().limit(KafkaCatalog.PAGE).toList();
    }

    boolean hasDeleted(TopicImage copy) {
        return deletedIds.contains(copy.sourceId());
    }

    /** Ensures that new copies of these topics get unused ids. Stale metadata can make a deleted topic reappear. */
    void beforeCopying(List<SourceTopic> topics) {
        ClusterImage image = local.image();
        if (topics.stream()
                .anyMatch(topic -> topic.exists()
                        && (!knowsDeletedIds || deletedIds.contains(topic.id()))
                        && image.topic(topic.name()).isEmpty())) {
            submit(new MirrorChange.DeleteOrphans(List.of(), true));
            deletedIds.clear();
            knowsDeletedIds = true;
        }
    }

    /**
     * Deletes the empty orphans among the copies of some topics, and returns those topics.
     *
     * @param mayBeHidden whether a missing topic may only be hidden by a revoked permission, so that its copy must stay
     */
    List<SourceTopic> deleteEmpty(List<SourceTopic> topics, boolean mayBeHidden) {
        topics.forEach(topic -> waiting.remove(topic.name()));
        ClusterImage image = local.image();
        Map<TopicImage, SourceTopic> orphans = among(topics, image);
        orphans.values().removeIf(source -> mayBeHidden && !source.exists());
        Map<Uuid, CopyContents.State> states = contents.of(image, List.copyOf(orphans.keySet()));
        delete(orphans.keySet().stream()
                .filter(copy -> states.get(copy.id()) == CopyContents.State.EMPTY)
                .toList());

        List<SourceTopic> deleted = new ArrayList<>();
        orphans.forEach((copy, source) -> {
            if (local.image().topic(copy.id()).isEmpty()) {
                deleted.add(source);
            } else if (states.get(copy.id()) != CopyContents.State.HAS_RECORDS
                    || OrphanRetention.applies(image, copy)) {
                checkLater(source);
            }
        });
        if (!deleted.isEmpty()) {
            LOG.info(
                    "event=mirror_empty_copies_deleted link={} count={} first={}",
                    local.in(image).name(),
                    deleted.size(),
                    deleted.get(0).name());
        }
        return deleted;
    }

    /** Gives the new orphans among the copies of some topics the retention that they had in an earlier image. */
    void pinRetention(List<SourceTopic> topics, ClusterImage earlier) {
        List<ConfigChange> changes = new ArrayList<>();
        among(topics, local.image())
                .forEach((copy, source) -> earlier.topic(copy.id())
                        .filter(old -> !old.isOrphanedCopy())
                        .ifPresent(old -> {
                            changes.add(pin(old, earlier));
                            checkLater(source);
                        }));
        Claims.commands(changes).forEach(local::sync);
    }

    private ConfigChange pin(TopicImage copy, ClusterImage image) {
        List<ConfigChange.Operation> operations = new ArrayList<>();
        OrphanRetention.pinned(settings.of(image, copy))
                .forEach((key, value) -> operations.add(ConfigChange.Operation.set(key, value)));
        return new ConfigChange(ConfigResourceType.TOPIC, copy.name(), false, operations);
    }

    private Map<TopicImage, SourceTopic> among(List<SourceTopic> topics, ClusterImage image) {
        MirrorLink link = local.in(image);
        Map<TopicImage, SourceTopic> orphans = new LinkedHashMap<>();
        for (SourceTopic source : topics) {
            image.topic(source.name())
                    .filter(copy -> copy.isOrphanedCopy() && link.mirrors(copy))
                    .ifPresent(copy -> orphans.put(copy, source));
        }
        return orphans;
    }

    private void checkLater(SourceTopic source) {
        if (waiting.size() < MAX_WAITING) {
            waiting.put(source.name(), source);
        } else {
            overflowed = true;
        }
    }

    private void delete(List<TopicImage> copies) {
        if (copies.isEmpty()) {
            return;
        }
        if (deletedIds.size() >= MAX_DELETED_IDS) {
            deletedIds.clear();
            knowsDeletedIds = false;
        }
        copies.forEach(copy -> deletedIds.add(copy.sourceId()));
        submit(new MirrorChange.DeleteOrphans(
                copies.stream().map(TopicImage::id).toList(), false));
    }

    private void submit(MirrorChange change) {
        CommandResult result = local.submit(new Command.Mirror(local.id(), change));
        if (!result.ok()) {
            throw new SyncException("cannot change this cluster's metadata: " + result.message());
        }
    }
}
