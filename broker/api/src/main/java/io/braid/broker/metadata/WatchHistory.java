package io.braid.broker.metadata;

import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.HeapMeter;
import io.braid.protocol.memory.MemoryShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The recent metadata changes, from which a client with a known version receives a delta. Both the number of changes
 * and their total size are bounded; a client whose version is too old receives the full state. Thread-safe.
 */
public final class WatchHistory {
    static final int MAX_CHANGES = 1_024;
    static final int MAX_ENTRIES = 100_000;
    private static final long MAX_NAME_BYTES = MemoryShare.WATCH_HISTORY.bytes();

    /**
     * The difference between two versions.
     *
     * @param brokers the ids of the brokers that were added, removed or changed
     */
    public record Difference(ShardIds shards, Set<String> topics, Set<Integer> brokers) {
        private static final Difference NOTHING = new Difference(ShardIds.NONE, Set.of(), Set.of());

        int entries() {
            return shards.size() + topics.size() + brokers.size() + 1;
        }

        long nameBytes() {
            return topics.stream()
                    .mapToLong(name -> HeapMeter.STRING_BYTES + (long) name.length())
                    .sum();
        }
    }

    /**
     * The latest image and the changes that led to it.
     *
     * @param difference empty if the changes are no longer known, so the full state must be sent
     */
    public record State(ClusterImage image, Optional<Difference> difference) {}

    private record Change(long previousVersion, long version, Difference difference) {}

    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private int entries;
    private long nameBytes;
    private long from = -1; // the changes after this version are known; -1 if none are
    private Optional<ClusterImage> newest = Optional.empty(); // the image after the last change

    public static Difference between(ClusterImage before, ClusterImage after) {
        ImageChanges changes = after.changesSince(before);
        ShardIds shards = ShardIds.of(changes.shardsChanged().stream().mapToInt(ShardImage::id));
        return new Difference(shards, topicNames(before, after, changes), Set.copyOf(changes.brokersChanged()));
    }

    /** Records the transition from one image to the next. Must be called in order. */
    public Difference add(ClusterImage before, ClusterImage after) {
        Difference difference = between(before, after);
        add(before, after, difference);
        return difference;
    }

    /** Like {@link #add(ClusterImage, ClusterImage)}, with a precomputed difference. */
    public synchronized void add(ClusterImage before, ClusterImage after, Difference difference) {
        newest = Optional.of(after);
        if (from < 0 || difference.entries() > MAX_ENTRIES) {
            changes.clear();
            entries = 0;
            nameBytes = 0;
            from = difference.entries() > MAX_ENTRIES ? after.version() : before.version();
        }
        if (difference.entries() <= MAX_ENTRIES) {
            changes.addLast(new Change(before.version(), after.version(), difference));
            entries += difference.entries();
            nameBytes += difference.nameBytes();
        }
        while (changes.size() > MAX_CHANGES
                || entries > MAX_ENTRIES
                || (nameBytes > MAX_NAME_BYTES && changes.size() > 1)) {
            Change oldest = changes.removeFirst();
            entries -= oldest.difference().entries();
            nameBytes -= oldest.difference().nameBytes();
            from = oldest.version();
        }
    }

    /**
     * Returns the changes after a version.
     *
     * @param atStart the image to use if nothing has changed since the node started
     */
    public synchronized State since(long afterVersion, ClusterImage atStart) {
        ClusterImage image = newest.orElse(atStart);
        return new State(image, changes(afterVersion, image.version()));
    }

    /**
     * Returns the difference for a client that knows these topics. If this node skipped the client's version, any
     * missing topic may have existed in that version, and is therefore included.
     */
    Optional<Difference> differenceFor(State state, long afterVersion, List<String> known) {
        if (afterVersion >= state.image().version() || !skipped(afterVersion)) {
            return state.difference();
        }
        Set<String> missing = new HashSet<>(known);
        missing.removeIf(name -> state.image().topic(name).isPresent());
        return state.difference().map(found -> merge(List.of(found, new Difference(ShardIds.NONE, missing, Set.of()))));
    }

    /**
     * Returns the names of the topics that changed after a version. Returns empty if the changes are too old, or if this
     * node skipped that version and therefore does not know its topics.
     */
    public Optional<Set<String>> changedTopics(State state, long afterVersion) {
        return state.difference().filter(known -> !skipped(afterVersion)).map(Difference::topics);
    }

    private synchronized boolean skipped(long version) {
        for (Iterator<Change> each = changes.descendingIterator(); each.hasNext(); ) {
            Change change = each.next();
            if (change.previousVersion() < version) {
                return version < change.version();
            }
        }
        return false;
    }

    private Optional<Difference> changes(long afterVersion, long upTo) {
        if (afterVersion >= upTo) {
            return Optional.of(Difference.NOTHING);
        }
        if (from < 0 || afterVersion < from) {
            return Optional.empty();
        }
        List<Difference> newer = new ArrayList<>();
        for (Iterator<Change> each = changes.descendingIterator(); each.hasNext(); ) {
            Change change = each.next();
            if (change.version() <= afterVersion) {
                break;
            }
            newer.add(change.difference());
            if (change.previousVersion() < afterVersion) {
                // The client has a version that this node skipped, in which any broker may have been fenced.
                Set<Integer> brokers = new HashSet<>();
                newest.orElseThrow().brokers().forEach(broker -> brokers.add(broker.id()));
                newer.add(new Difference(ShardIds.NONE, Set.of(), brokers));
            }
        }
        return Optional.of(newer.size() == 1 ? newer.get(0) : merge(newer));
    }

    private static Difference merge(List<Difference> differences) {
        Set<String> topics = new HashSet<>();
        Set<Integer> brokers = new HashSet<>();
        differences.forEach(each -> {
            topics.addAll(each.topics());
            brokers.addAll(each.brokers());
        });
        ShardIds shards = ShardIds.of(differences.stream().flatMapToInt(each -> each.shards().stream()));
        return new Difference(shards, topics, brokers);
    }

    /** Returns the names of the changed topics. If they are too many for the history, the set is a view of the images. */
    private static Set<String> topicNames(ClusterImage before, ClusterImage after, ImageChanges changes) {
        Set<String> names = new ChangedNames(before, after, changes);
        if (names.size() > MAX_ENTRIES) {
            return names;
        }
        Set<String> visible = new HashSet<>(names);
        for (TopicImage topic : changes.topicsChanged()) {
            if (!topic.relocations().isEmpty()
                    && WatchRules.differOnlyInProgress(before.topic(topic.id()).orElseThrow(), topic)) {
                visible.remove(topic.name());
            }
        }
        return visible;
    }
}
