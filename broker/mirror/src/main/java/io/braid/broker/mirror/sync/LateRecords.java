package io.braid.broker.mirror.sync;

import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.link.Promotion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds records that the source has received after a topic's promotion, as from a producer that paused during it. It
 * sweeps the promoted topics one page at a time, so its cost per second does not grow with their number. The logs store where
 * the copies ended, so a new driver finds the same records. Owned by the sync thread; blocks.
 */
final class LateRecords {
    private static final int PAGE = 2_000;
    private static final long PAGE_PAUSE_MS = 1_000;
    private static final long SWEEP_PAUSE_MS = 5_000;
    private static final String FIX =
            "move their producer to this cluster, produce them again here, and then delete them at the source or delete the link";
    /** Keeps a partition without a leader from delaying the link's other rounds for long. */
    private static final int TIMEOUT_MS = 5_000;

    private final LocalLink local;
    private final OffsetTarget target;

    /** The findings of the previous sweep and the current one. */
    private SyncNotes notes = new SyncNotes();

    private SyncNotes ofSweep = new SyncNotes();
    /** Whether the sweep has skipped a partition, so that it cannot withdraw earlier findings. */
    private boolean incomplete;

    private String lastTopic = "";
    /** The unchecked partitions of the topics that were described last. */
    private Iterator<SourcePartition> described = Collections.emptyIterator();

    /** The time at which this driver first saw each promoted scope. */
    private final Map<TopicScope, Long> watchedSinceMs = new HashMap<>();

    private record SourcePartition(TopicImage copy, TopicPartition name) {}

    LateRecords(LocalLink local, OffsetTarget target) {
        this.local = local;
        this.target = target;
    }

    SyncNotes notes() {
        return notes;
    }

    /** Returns whether the link has a promotion to watch. With a forced one, the operator has accepted the loss. */
    static boolean watches(MirrorLink link) {
        return link.promotions().stream().anyMatch(one -> one.done() && !one.forced())
                || link.promoted().scopes().stream().anyMatch(scope -> !wasForced(link, scope));
    }

    private static boolean wasForced(MirrorLink link, TopicScope scope) {
        return link.promotions().stream()
                .filter(one -> one.done() && one.scope().contains(scope))
                .reduce((one, other) -> one.scope().contains(other.scope()) ? other : one)
                .filter(Promotion::forced)
                .isPresent();
    }

    /** Checks the next page, and returns the pause before the following one. A page that fails waits for the next sweep. */
    long run(Admin source, Supplier<SourceCatalog> catalogs) {
        local.link()
                .promoted()
                .scopes()
                .forEach(scope ->
                        watchedSinceMs.putIfAbsent(scope, local.runtime().wallMs()));
        try {
            if (!described.hasNext()) {
                describe(nextTopics(), source);
            }
            check(Pages.next(described, PAGE), source);
        } catch (RuntimeException e) {
            incomplete = true;
            throw e;
        }
        if (described.hasNext() || !nextTopics().isEmpty()) {
            return PAGE_PAUSE_MS;
        }
        try (SourceCatalog catalog = catalogs.get()) {
            MirrorLink link = local.link();
            catalog.topics(name -> isWatched(link, name), true, page -> checkUncopied(link, page, source));
            notes = incomplete ? notes : ofSweep;
        } finally {
            incomplete = false;
            ofSweep = new SyncNotes();
            lastTopic = "";
        }
        return SWEEP_PAUSE_MS;
    }

    private static boolean isWatched(MirrorLink link, String topic) {
        return link.matches(topic) && link.promoted().contains(topic) && !wasForced(link, TopicScope.topic(topic));
    }

    /** Checks the source's topics that have no copy here. They were created after the promotion, or their copy was deleted. */
    private void checkUncopied(MirrorLink link, List<SourceTopic> topics, Admin source) {
        ClusterImage image = local.image();
        Iterator<TopicPartition> rest = topics.stream()
                .filter(topic -> topic.exists() && topic.viewOf().isEmpty() && isWatched(link, topic.name()))
                .filter(topic -> image.topic(topic.name())
                        .filter(copy -> link.created(copy) && TopicDiscovery.isSourceOf(topic.id(), copy))
                        .isEmpty())
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .mapToObj(index -> new TopicPartition(topic.name(), index)))
                .iterator();
        while (rest.hasNext()) {
            List<TopicPartition> page = Pages.next(rest, PAGE);
            Map<TopicPartition, Long> ends = offsets(source, page, name -> OffsetSpec.latest());
            Map<TopicPartition, Long> starts = offsets(source, ends.keySet(), name -> OffsetSpec.earliest());
            starts.entrySet().removeIf(start -> start.getValue() >= ends.get(start.getKey()));
            // Only a recent record proves a loss, because a deleted copy may have had the older ones.
            offsets(source, starts.keySet(), name -> OffsetSpec.forTimestamp(watchedSinceMs(name.topic())))
                    .forEach((name, recent) -> {
                        String message = recent >= 0
                                ? "the source has received records after the promotion, and this cluster has no copy of the topic; "
                                        + FIX
                                : "has records at the source, but no copy here; unless you have deleted the copy, "
                                        + FIX;
                        SyncNote note = new SyncNote(SyncNote.Kind.TOPIC, name.topic(), message, "", recent >= 0);
                        notes.add(note);
                        ofSweep.add(note);
                    });
        }
    }

    private long watchedSinceMs(String topic) {
        return watchedSinceMs.entrySet().stream()
                .filter(scope -> scope.getKey().contains(topic))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElseGet(local.runtime()::wallMs);
    }

    private List<TopicImage> nextTopics() {
        ClusterImage image = local.image();
        List<TopicImage> page = new ArrayList<>();
        int partitions = 0;
        for (TopicScope scope : local.in(image).promoted().scopes()) {
            Iterator<TopicImage> rest = image.topicsAfter(scope, lastTopic).iterator();
            while (partitions < PAGE && rest.hasNext()) {
                TopicImage topic = rest.next();
                page.add(topic);
                partitions += topic.partitionCount();
            }
        }
        return page;
    }

    private void describe(List<TopicImage> topics, Admin source) {
        MirrorLink link = local.link();
        lastTopic = topics.isEmpty() ? lastTopic : topics.get(topics.size() - 1).name();
        List<TopicImage> copies = topics.stream()
                .filter(topic -> link.created(topic) && !wasForced(link, TopicScope.topic(topic.name())))
                .toList();
        Map<String, TopicDescription> originals = new KafkaCatalog(source)
                .descriptions(copies.stream().map(TopicImage::name).toList());
        List<SourcePartition> partitions = new ArrayList<>();
        for (TopicImage copy : copies) {
            TopicDescription original = originals.get(copy.name());
            if (original != null && TopicDiscovery.isSourceOf(KafkaCatalog.id(original), copy)) {
                original.partitions()
                        .forEach(one -> partitions.add(
                                new SourcePartition(copy, new TopicPartition(copy.name(), one.partition()))));
            }
        }
        described = partitions.iterator();
    }

    private void check(List<SourcePartition> page, Admin source) {
        Map<TopicPartition, Long> copied = copiedEnds(page);
        Map<TopicPartition, Long> ends = offsets(source, copied.keySet(), name -> OffsetSpec.latest());
        ends.entrySet().removeIf(end -> end.getValue() <= copied.get(end.getKey()));
        offsets(source, ends.keySet(), name -> OffsetSpec.earliest()).forEach((name, start) -> {
            if (start < ends.get(name)) {
                String message = "the source has received offsets " + Math.max(start, copied.get(name)) + " to "
                        + (ends.get(name) - 1) + " of " + name
                        + " after the promotion; " + FIX;
                notes.addGap(SyncNote.Kind.TOPIC, name.topic(), message, "");
                ofSweep.addGap(SyncNote.Kind.TOPIC, name.topic(), message, "");
            }
        });
    }

    /** Omits the partitions without a leader here. */
    private Map<TopicPartition, Long> copiedEnds(List<SourcePartition> page) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        List<SourcePartition> stored = new ArrayList<>();
        for (SourcePartition one : page) {
            if (one.name().partition() < one.copy().partitionCount()) {
                stored.add(one);
            } else {
                ends.put(one.name(), 0L);
            }
        }
        Iterator<Range> ranges = target.ranges(stored.stream()
                        .map(one -> new Partition(one.copy().id(), one.name().partition()))
                        .toList())
                .iterator();
        ClusterImage image = local.image();
        for (SourcePartition one : stored) {
            Range range = ranges.next();
            if (range.isKnown()) {
                // A move lowers the copied end if the last copied batch was deleted.
                boolean exact = range.copiedEnd() >= 0
                        && !image.topic(one.copy().id())
                                .orElse(one.copy())
                                .relocation(one.name().partition())
                                .hasMoved();
                ends.put(one.name(), exact ? range.copiedEnd() : range.highWatermark());
            } else {
                incomplete = true;
            }
        }
        return ends;
    }

    /** Omits the partitions that the source cannot report now. */
    private Map<TopicPartition, Long> offsets(
            Admin source, Collection<TopicPartition> names, Function<TopicPartition, OffsetSpec> spec) {
        var result = source.listOffsets(
                names.stream().collect(Collectors.toMap(name -> name, spec)),
                new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        names.forEach(name -> SourceCalls.awaitUnless("list the offsets", result.partitionResult(name), error -> true)
                .ifPresent(found -> offsets.put(name, found.offset())));
        incomplete |= offsets.size() < names.size();
        return offsets;
    }
}
