package io.braid.image;

import io.braid.image.config.TopicScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The running restores and the latest finished ones. Immutable. */
public final class Restores {
    public static final Restores NONE = new Restores(List.of());

    public static final int MAX_RUNNING = 8;

    /** Part of the metadata format, because all nodes must forget the same restores. */
    private static final int MAX_KEPT = 32;

    /** From this metadata level on, restores to other names have a separate limit, because erasures must find their copies. */
    private static final short COPIES_VERSION = 17;

    public static final int MAX_KEPT_COPIES = 1000;

    private final List<Restore> all;
    private final List<Restore> running;

    private Restores(List<Restore> all) {
        this.all = List.copyOf(all);
        this.running = all.stream().filter(Restore::isRunning).toList();
    }

    /** Returns the restores in the order of their latest change. */
    public List<Restore> all() {
        return all;
    }

    public List<Restore> running() {
        return running;
    }

    public Optional<Restore> get(long id) {
        return all.stream().filter(restore -> restore.id() == id).findFirst();
    }

    /** Returns whether a restore is filling a partition, so that clients must wait. */
    public boolean blocks(TopicImage topic, int partition) {
        for (int i = 0; i < running.size(); i++) {
            if (running.get(i).covers(topic, partition)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a restore is filling the topic's partitions in a shard. */
    public boolean blocksShard(TopicImage topic, int shardId) {
        return !running.isEmpty() && running.stream().anyMatch(restore -> restore.coversShard(topic, shardId));
    }

    /** Returns whether a restore has created a topic, and has not stored its groups' offsets yet. */
    public boolean awaitsOffsets(TopicImage topic) {
        return !running.isEmpty()
                && running.stream()
                        .anyMatch(restore ->
                                (restore.phase() == Restore.Phase.CREATING || restore.phase() == Restore.Phase.SWAPPING)
                                        && restore.spec().groups()
                                        && restore.created(topic));
    }

    /** Returns whether a new restore can be stored without forgetting a copy that erasures must find. */
    public boolean hasRoomFor(Restore added, ClusterImage image) {
        if (image.metadataVersion() < COPIES_VERSION || !added.spec().renames()) {
            return true;
        }
        List<Restore> copies =
                all.stream().filter(restore -> restore.spec().renames()).toList();
        return copies.size() < MAX_KEPT_COPIES
                || firstWithoutCopies(copies, image.topics).isPresent();
    }

    Restores with(Restore changed, short metadataVersion, TopicTable topics) {
        List<Restore> next = new ArrayList<>(all);
        next.removeIf(restore -> restore.id() == changed.id());
        boolean separate = metadataVersion >= COPIES_VERSION;
        List<Restore> alike = next.stream()
                .filter(restore ->
                        !separate || restore.spec().renames() == changed.spec().renames())
                .toList();
        if (separate && changed.spec().renames()) {
            if (alike.size() >= MAX_KEPT_COPIES) {
                firstWithoutCopies(alike, topics).ifPresent(next::remove);
            }
        } else if (alike.size() >= MAX_KEPT) {
            alike.stream().filter(restore -> !restore.isRunning()).findFirst().ifPresent(next::remove);
        }
        next.add(changed);
        return new Restores(next);
    }

    /** Returns the oldest finished restore whose topics are deleted, and that no later restore may have copied again. */
    private Optional<Restore> firstWithoutCopies(List<Restore> copies, TopicTable topics) {
        for (int i = 0; i < copies.size(); i++) {
            Restore restore = copies.get(i);
            TopicScope target = restore.spec().targetScope();
            if (!restore.isRunning()
                    && copies.subList(i + 1, copies.size()).stream()
                            .noneMatch(later -> later.spec().scope().overlaps(target))
                    && !hasTopics(restore, topics)) {
                return Optional.of(restore);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a copy exists. A later restore under the copy's own name gives it another id. */
    private boolean hasTopics(Restore copy, TopicTable topics) {
        TopicScope target = copy.spec().targetScope();
        List<Restore> creators = all.stream()
                .filter(restore -> restore.id() == copy.id() || !restore.spec().renames())
                .toList();
        Stream<TopicImage> named = target.prefixed()
                ? topics.range(target.name(), "", TopicCursor::topic).stream()
                : Stream.ofNullable(topics.get(target.name()));
        return named.anyMatch(topic -> creators.stream().anyMatch(restore -> restore.created(topic)));
    }
}
