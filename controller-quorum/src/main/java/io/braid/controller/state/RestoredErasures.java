package io.braid.controller.state;

import io.braid.controller.MirrorDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.ErasureTarget.Kind;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Applies erasures to the metadata of a restore point that still has their records. Pure. */
public final class RestoredErasures {
    private RestoredErasures() {}

    /** Returns whether an erasure that has started removes a topic of the point. */
    public static boolean erasesTopic(Erasure erasure, TopicImage topic, ClusterImage saved) {
        return erasure.erasesTopics()
                && erasure.scope().contains(topic.name())
                && saved.erasures()
                        .get(erasure.id())
                        .map(known -> known.target(topic.id())
                                .filter(target -> target.kind() == Kind.COPY)
                                .isPresent())
                        .orElseGet(() -> precedes(topic, erasure));
    }

    /** A promoted copy belongs to the standby. */
    private static boolean precedes(TopicImage topic, Erasure erasure) {
        return erasure.covers(topic) && (!erasure.origin().isLink() || topic.isMirrored());
    }

    /** Returns a point's metadata with the running cluster's erasures, to filter the records of a restore. */
    public static ClusterImage withActive(ClusterImage saved, ClusterImage live) {
        return saved.apply(
                saved.version(),
                retargeted(live.erasures().active(), saved).stream()
                        .<MetadataRecord>map(MetadataRecord.ErasureChanged::new)
                        .toList());
    }

    /** Returns the erasures with their targets in the point, which can include topics that were deleted since. */
    private static List<Erasure> retargeted(Collection<Erasure> erasures, ClusterImage saved) {
        List<TopicImage> letters = erasures.isEmpty() ? List.of() : ErasureTarget.deadLetterTopics(saved);
        return erasures.stream()
                .map(erasure -> erasure.with(erasure.state(), targets(erasure, letters, saved)))
                .toList();
    }

    private static List<ErasureTarget> targets(Erasure erasure, List<TopicImage> letters, ClusterImage saved) {
        Optional<Erasure> known = saved.erasures().get(erasure.id());
        Map<Uuid, ErasureTarget> targets = new LinkedHashMap<>();
        Consumer<ErasureTarget> add = target -> targets.putIfAbsent(target.topicId(), target);
        Stream.concat(Stream.of(erasure), known.stream())
                .flatMap(one -> one.targets().stream())
                .filter(target -> target.kind() != Kind.COPY && saved.hasTopic(target.topicId()))
                .forEach(add);
        if (known.isEmpty() && !erasure.erasesTopics()) {
            saved.topic(erasure.scope().name())
                    .filter(topic -> precedes(topic, erasure) && !topic.isView() && !targets.containsKey(topic.id()))
                    .ifPresent(topic -> add.accept(ErasureTarget.entire(Kind.KEYS, topic)));
        }
        letters.forEach(topic -> add.accept(ErasureTarget.entire(Kind.DEAD_LETTERS, topic)));
        return List.copyOf(targets.values());
    }

    /**
     * Deletes the erased topics from a point's metadata, and makes the new cluster repeat each erasure.
     *
     * @param later the erasures that started after the point, oldest first
     */
    public static ClusterImage applyTo(ClusterImage saved, List<Erasure> later) {
        Map<Long, Erasure> all = new LinkedHashMap<>();
        Stream.concat(saved.erasures().active().stream(), later.stream())
                .forEach(erasure -> all.put(erasure.id(), erasure));
        List<MetadataRecord> records = new ArrayList<>();
        if (!saved.erasures().standbys().isEmpty()) {
            records.add(new MetadataRecord.StandbysChanged(List.of())); // Links reject the new cluster id.
        }
        Set<Uuid> deleted = new LinkedHashSet<>();
        for (Erasure erasure : retargeted(all.values(), saved)) {
            saved.topicsAfter(erasure.scope(), "").stream()
                    .filter(topic -> erasesTopic(erasure, topic, saved))
                    .forEach(topic -> deleted.add(topic.id()));
            records.add(new MetadataRecord.ErasureChanged(erasure.with(Erasure.State.WAITING, erasure.targets())
                    .from(erasure.origin().withRestored(true))
                    .at(0)));
        }
        deleted.forEach(id -> records.add(new MetadataRecord.TopicDeleted(id)));
        records.addAll(MirrorDecisions.afterDeleting(deleted, saved));
        return records.isEmpty() ? saved : saved.apply(saved.version() + 1, records);
    }
}
