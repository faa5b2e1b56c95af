package io.braid.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The running restores and the latest finished ones. Immutable. */
public final class Restores {
    public static final Restores NONE = new Restores(List.of());

    public static final int MAX_RUNNING = 8;

    /** Part of the metadata format, because all nodes must forget the same restores. */
    private static final int MAX_KEPT = 32;

    /** From this metadata level on, restores to other names have a separate limit, because erasures must find their copies. */
    private static final short COPIES_VERSION = 17;

    private static final int MAX_KEPT_COPIES = 1000;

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

    Restores with(Restore changed, short metadataVersion) {
        List<Restore> next = new ArrayList<>(all);
        next.removeIf(restore -> restore.id() == changed.id());
        boolean separate = metadataVersion >= COPIES_VERSION;
        List<Restore> alike = next.stream()
                .filter(restore ->
                        !separate || restore.spec().renames() == changed.spec().renames())
                .toList();
        if (alike.size() >= (separate && changed.spec().renames() ? MAX_KEPT_COPIES : MAX_KEPT)) {
            alike.stream().filter(restore -> !restore.isRunning()).findFirst().ifPresent(next::remove);
        }
        next.add(changed);
        return new Restores(next);
    }
}
