package io.braid.broker.scan;

import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.pattern.ScanPattern;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.ScanApis;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Caches recently scanned patterns, and the digests of their {@link PatternRoute}s. Thread-safe. */
final class PatternRoutes {
    private static final int MAX_PATTERNS = 128;

    /**
     * A pattern and the digest of its route at a metadata version.
     *
     * @param unused the offline shards without a matching topic; a later topic has no records there until the route changes
     */
    record Known(ScanPattern pattern, long version, long digest, Set<Integer> unused) {}

    private final Map<String, Known> recent = new LinkedHashMap<>(16, 0.75f, true);

    /** The metadata versions between which no route has changed. */
    private long sameFrom = Long.MAX_VALUE;

    private long sameTo;

    /** Keeps the digests valid while only ordinary topics change, which happens continuously in a large fleet. */
    void onImage(ClusterImage before, ClusterImage after) {
        boolean same = isUsed() && !changesRoutes(after.changesSince(before));
        synchronized (this) {
            sameFrom = same ? Math.min(sameFrom, before.version()) : after.version();
            sameTo = after.version();
        }
    }

    private synchronized boolean isUsed() {
        return !recent.isEmpty();
    }

    private static boolean changesRoutes(ImageChanges changes) {
        return changes.shardsRemoved()
                || !changes.shardsChanged().isEmpty()
                || !changes.topicsChanged().isEmpty()
                || Stream.concat(changes.topicsCreated().stream(), changes.topicsDeleted().stream())
                        .anyMatch(
                                topic -> topic.isView() || !topic.relocations().isEmpty());
    }

    /** Returns empty if the pattern cannot be scanned. */
    synchronized Optional<Known> get(String regex, ClusterImage image) {
        Known known = recent.get(regex);
        if (known != null
                && (known.version() == image.version()
                        || (isUnchanged(known.version()) && isUnchanged(image.version())))) {
            return Optional.of(known);
        }
        Optional<Known> found = (known == null ? ScanPattern.of(regex) : Optional.of(known.pattern())).map(pattern -> {
            long digest = digest(pattern, image);
            return new Known(
                    pattern,
                    image.version(),
                    digest,
                    known != null && known.digest() == digest ? known.unused() : unusedShards(pattern, image));
        });
        found.ifPresent(now -> recent.put(regex, now));
        if (recent.size() > MAX_PATTERNS) {
            recent.remove(recent.keySet().iterator().next());
        }
        return found;
    }

    private boolean isUnchanged(long version) {
        return sameFrom <= version && version <= sameTo;
    }

    private static long digest(ScanPattern pattern, ClusterImage image) {
        long[] sum = {1};
        for (ShardImage shard : image.shards()) {
            sum[0] += MovedSet.hash(MovedSet.hash(MovedSet.hash(shard.id()) + shard.leader()) + shard.leaderEpoch());
        }
        forEachFetched(pattern, image, (topic, partition) -> sum[0] += MovedSet.hash(topic.idLsb() + partition));
        return sum[0];
    }

    /** Visits the pattern's topics only while an offline shard holds topics of which none has matched yet. */
    private static Set<Integer> unusedShards(ScanPattern pattern, ClusterImage image) {
        Set<Integer> unused = new HashSet<>();
        image.shards().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER)
                .forEach(shard -> unused.add(shard.id()));
        Set<Integer> undecided = new HashSet<>();
        if (!unused.isEmpty()) {
            image.forEachTopicShape(
                    shape -> undecided.addAll(shape.storesUserRecords() ? shape.shardIds() : List.of()));
            undecided.retainAll(unused);
        }
        List<TopicImage> topics = undecided.isEmpty() ? List.of() : image.topicsWithPrefix(pattern.prefix());
        for (Iterator<TopicImage> each = topics.iterator(); !undecided.isEmpty() && each.hasNext(); ) {
            TopicImage topic = each.next();
            for (int shard : topic.shardIds()) {
                if (undecided.contains(shard) && pattern.matches(topic.name())) {
                    undecided.remove(shard);
                    unused.remove(shard);
                }
            }
        }
        return unused;
    }

    /** Fails like {@link ResponseMemory#charge(long)}. */
    static PatternRoute route(Known known, ClusterImage image, ResponseMemory memory) {
        memory.charge(4L * Long.BYTES * image.shards().size());
        List<NamedPartition> fetched = new ArrayList<>();
        forEachFetched(known.pattern(), image, (topic, partition) -> {
            NamedPartition named = new NamedPartition(topic.name(), topic.id(), partition);
            memory.charge(named.bytes());
            fetched.add(named);
        });
        return new PatternRoute(
                image.shards().stream()
                        .map(shard -> new PatternRoute.Leader(
                                shard.id(),
                                shard.leader(),
                                known.unused().contains(shard.id())
                                        ? ScanApis.UNUSED_SHARD_EPOCH
                                        : shard.leaderEpoch()))
                        .toList(),
                new Matches(image.version(), fetched));
    }

    private static void forEachFetched(ScanPattern pattern, ClusterImage image, ObjIntConsumer<TopicImage> action) {
        for (ViewImage view : image.views()) {
            if (pattern.matches(view.name())) {
                IntStream.range(0, view.topic().partitionCount())
                        .forEach(partition -> action.accept(view.topic(), partition));
            }
        }
        for (TopicImage topic : image.relocatedTopics()) {
            if (!topic.isView() && pattern.matches(topic.name())) {
                topic.relocations().forEach(one -> {
                    if (one.hasMoved()) {
                        action.accept(topic, one.partition());
                    }
                });
            }
        }
    }
}
