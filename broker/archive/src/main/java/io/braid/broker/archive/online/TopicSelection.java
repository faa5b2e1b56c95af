package io.braid.broker.archive.online;

import io.braid.controller.state.RestoredErasures;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.config.RestoreSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Maps the topics of a restore point, the <em>sources</em>, to those of the running cluster. Pure.
 *
 * @param saved the point's metadata
 * @param live the cluster's metadata
 */
record TopicSelection(Restore restore, ClusterImage saved, ClusterImage live) {

    /** The state of a source's target name. */
    enum Target {
        /** No topic has the name. */
        FREE,
        /** The restore writes to the topic. */
        OWN,
        /** The restore writes to a staged topic, and has not taken the name yet. */
        STAGED,
        /** The topic was never deleted, or an earlier restore has brought it back. */
        PRESENT,
        /** An unrelated topic has the name, for example one that a producer created after the deletion. */
        CONFLICT
    }

    RestoreSpec spec() {
        return restore.spec();
    }

    /** Returns the selected topics in name order. */
    Stream<TopicImage> sources() {
        Predicate<TopicImage> erased = erased();
        return saved.topicsAfter(spec().scope(), "").stream()
                .filter(erased.negate())
                .filter(source ->
                        !source.internal() && partitions(source).findAny().isPresent());
    }

    /** Returns the test for erased topics. A complete erasure has outlived all points with its topics. */
    Predicate<TopicImage> erased() {
        Map<Boolean, Map<String, List<Erasure>>> byScope = live.erasures().active().stream()
                .filter(Erasure::erasesTopics)
                .collect(Collectors.partitioningBy(
                        erasure -> erasure.scope().prefixed(),
                        Collectors.groupingBy(erasure -> erasure.scope().name())));
        return source -> Stream.concat(
                        byScope.get(false).getOrDefault(source.name(), List.of()).stream(),
                        byScope.get(true).values().stream().flatMap(List::stream))
                .anyMatch(erasure -> RestoredErasures.erasesTopic(erasure, source, saved));
    }

    /** Returns a source's selected partitions. A shard restore leaves deleted topics alone, and links refill their copies. */
    private IntStream partitions(TopicImage source) {
        IntStream all = IntStream.range(0, source.partitionCount());
        return spec().shards().isEmpty() ? all : all.filter(partition -> isInShards(source, partition));
    }

    /** If the original is deleted while its copy is being filled, the copy gets all partitions. */
    private boolean isInShards(TopicImage source, int partition) {
        return live.topic(source.id())
                .map(now -> isRefillable(now) && spec().hasShard(now.shardOf(partition)))
                .orElseGet(() -> live.topic(restore.idFor(source))
                        .or(() -> staged(source))
                        .isPresent());
    }

    private static boolean isRefillable(TopicImage topic) {
        return !topic.isView() && !topic.isMirrored();
    }

    /** Visits the partitions that have left the selected shards since the point, with their current topics. */
    void forEachMovedAway(ObjIntConsumer<TopicImage> action) {
        for (TopicImage now : live.relocatedTopics()) {
            if (isRefillable(now) && spec().scope().contains(now.name())) {
                saved.topic(now.id())
                        .ifPresent(source -> IntStream.range(0, source.partitionCount())
                                .filter(partition -> spec().hasShard(source.shardOf(partition))
                                        && !spec().hasShard(now.shardOf(partition)))
                                .forEach(partition -> action.accept(now, partition)));
            }
        }
    }

    /** Returns whether the point was created while another restore was filling a source. */
    boolean isIncomplete(TopicImage source) {
        return !saved.restores().running().isEmpty()
                && partitions(source).anyMatch(partition -> saved.restores().blocks(source, partition));
    }

    String targetName(TopicImage source) {
        return spec().targetName(source.name());
    }

    Target targetOf(TopicImage source) {
        TopicImage now = live.topic(targetName(source)).orElse(null);
        if (now != null && now.id().equals(targetId(source))) {
            return Target.OWN;
        }
        if (staged(source).isPresent()) {
            return Target.STAGED;
        }
        if (now == null) {
            return Target.FREE;
        }
        boolean present = spec().renames()
                ? finished()
                        .anyMatch(earlier -> earlier.spec().shards().equals(spec().shards())
                                && earlier.idFor(source).equals(now.id()))
                : !isDeleted(source);
        return present ? Target.PRESENT : Target.CONFLICT;
    }

    /** Returns whether a source was deleted, and no restore has brought a topic of that name back. */
    boolean isDeleted(TopicImage source) {
        return live.topic(source.name())
                .filter(now -> now.id().equals(source.id())
                        || finished().anyMatch(earlier -> !earlier.spec().renames() && earlier.created(now)))
                .isEmpty();
    }

    private Stream<Restore> finished() {
        return live.restores().all().stream().filter(earlier -> earlier.phase() == Restore.Phase.DONE);
    }

    private Uuid targetId(TopicImage source) {
        return spec().inPlace() ? source.id() : restore.idFor(source);
    }

    boolean skips(TopicImage source) {
        Target target = targetOf(source);
        return target == Target.PRESENT
                || (target == Target.CONFLICT && spec().onConflict() == RestoreSpec.OnConflict.SKIP);
    }

    boolean creates(TopicImage source) {
        return targetOf(source) == Target.FREE || needsStaging(source);
    }

    /** Returns whether a source replaces a live topic, and has no staged topic yet. */
    boolean needsStaging(TopicImage source) {
        return spec().onConflict() == RestoreSpec.OnConflict.REPLACE && targetOf(source) == Target.CONFLICT;
    }

    /** Returns the topic that holds a source's records until the new topic has all of them. */
    Optional<TopicImage> staged(TopicImage source) {
        return spec().onConflict() == RestoreSpec.OnConflict.REPLACE
                ? live.topic(restore.twinOf(restore.idFor(source)))
                : Optional.empty();
    }

    /** Returns the restored topic for a partition of any topic in the point, if the partition is restored. */
    Optional<TopicImage> target(TopicImage source, int partition) {
        return live.topic(targetId(source)).filter(target -> restores(source, target, partition));
    }

    /** Like {@link #target}, but prefers the staged topic, because that receives the point's records. */
    Optional<TopicImage> receiver(TopicImage source, int partition) {
        return staged(source)
                .filter(staged -> restores(source, staged, partition))
                .or(() -> target(source, partition));
    }

    private boolean restores(TopicImage source, TopicImage target, int partition) {
        return restore.covers(target, partition) && (spec().shards().isEmpty() || isInShards(source, partition));
    }

    /** Returns the point's shards that hold the records of the topics that the restore has created. */
    SortedSet<Integer> sourceShards() {
        return shardsOf(source -> targetOf(source) == Target.OWN || targetOf(source) == Target.STAGED);
    }

    SortedSet<Integer> shardsOf(Predicate<TopicImage> wanted) {
        SortedSet<Integer> shards = new TreeSet<>();
        sources()
                .filter(source -> !source.isView() && wanted.test(source))
                .forEach(source -> partitions(source).forEach(partition -> shards.add(source.shardOf(partition))));
        return shards;
    }
}
