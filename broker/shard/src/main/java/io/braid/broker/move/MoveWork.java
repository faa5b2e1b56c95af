package io.braid.broker.move;

import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.ImageChanges;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Indexes by shard the copies that must be moved or deleted. One thread applies images, and any thread reads. */
public final class MoveWork {
    private final Map<Uuid, Relocations> active = new HashMap<>();
    private final Map<Integer, NavigableSet<CopyKey>> byShard = new ConcurrentHashMap<>();
    private final AtomicLong rounds = new AtomicLong();
    private ClusterImage applied = ClusterImage.EMPTY;

    /** Applies an image before the shards do, and returns the ids of the shards whose copies it changes. */
    public Set<Integer> apply(ClusterImage image) {
        Set<Integer> changed = new TreeSet<>();
        if (image.version() <= applied.version()) {
            return changed;
        }
        if (applied.relocatedTopics().isEmpty()) {
            image.relocatedTopics().forEach(topic -> update(topic.id(), topic.relocations(), changed));
        } else {
            ImageChanges changes = image.changesSince(applied);
            changes.topicsDeleted().forEach(topic -> update(topic.id(), Relocations.NONE, changed));
            changes.topicsCreated().forEach(topic -> update(topic.id(), topic.relocations(), changed));
            changes.topicsChanged().forEach(topic -> update(topic.id(), topic.relocations(), changed));
        }
        applied = image;
        return changed;
    }

    private void update(Uuid topicId, Relocations now, Set<Integer> changed) {
        Relocations before = now.isEmpty() ? active.remove(topicId) : active.put(topicId, now);
        now.difference(before == null ? Relocations.NONE : before, (old, current) -> {
            List<Location> work = workOf(current);
            work.forEach(copy -> of(copy.shardId()).add(CopyKey.at(topicId, copy)));
            workOf(old).stream()
                    .filter(copy -> !work.contains(copy))
                    .forEach(copy -> of(copy.shardId()).remove(CopyKey.at(topicId, copy)));
            Stream.of(old, current)
                    .filter(relocation -> relocation != null && relocation.isActive())
                    .flatMap(relocation -> relocation.locations().stream())
                    .forEach(copy -> changed.add(copy.shardId()));
        });
    }

    private static List<Location> workOf(Relocation relocation) {
        List<Location> copies = new ArrayList<>();
        if (relocation != null) {
            relocation.move().ifPresent(move -> copies.add(relocation.home()));
            relocation.leftovers().forEach(leftover -> copies.add(leftover.location()));
        }
        return copies;
    }

    /** Returns the live set of a shard's leftovers and of the partitions that are leaving it. */
    public NavigableSet<CopyKey> of(int shardId) {
        return byShard.computeIfAbsent(shardId, id -> new ConcurrentSkipListSet<>());
    }

    /** Numbers the requests of this process, which outlives any of its leader epochs. */
    long nextRound() {
        return rounds.incrementAndGet();
    }
}
