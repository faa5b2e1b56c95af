package io.braid.simulation.applications;

import io.braid.simulation.SeededRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The choices that the author of an application has made, and the changes that its topics undergo.
 *
 * @param braid whether it uses Braid's clients instead of kafka-clients
 * @param scans whether its subscription exceeds {@link #SCAN_THRESHOLD}
 */
record Program(
        boolean braid,
        Subscription subscription,
        boolean scans,
        boolean fromLatest,
        Commit commit,
        boolean seeks,
        int members,
        Set<Change> changes) {
    static final int SCAN_THRESHOLD = 4;

    enum Subscription {
        NAMES,
        PATTERN,
        WIDE_TOPIC
    }

    enum Commit {
        AUTOMATIC,
        /** Commits the consumer's positions. */
        POSITIONS,
        /** Commits its own map of offsets, from which a listener removes the revoked partitions. */
        MAP,
        TRANSACTION
    }

    enum Change {
        CREATE,
        DELETE,
        RECREATE,
        /** An empty topic is created and deleted at once. */
        SHORT_LIVED,
        /** The producer's next send re-creates a deleted topic. */
        RETURN,
        DENY
    }

    static Program draw(SeededRandom random) {
        Subscription subscription =
                random.oneIn(2) ? Subscription.PATTERN : random.pick(List.of(Subscription.values()));
        Commit commit = random.pick(List.of(Commit.values()));
        Set<Change> changes = EnumSet.of(random.pick(List.of(Change.values())));
        if (random.oneIn(3)) {
            changes.add(random.pick(List.of(Change.values())));
        }
        return new Program(
                true,
                subscription,
                random.oneIn(2),
                random.oneIn(2),
                commit,
                commit == Commit.POSITIONS && random.oneIn(4),
                1 + random.below(2),
                changes);
    }

    /**
     * Returns this program for kafka-clients. That client identifies topics by name, stores no start for the partitions
     * that an application does not commit, and reports no missing permission for a pattern.
     */
    Program forKafka() {
        Set<Change> kept = EnumSet.copyOf(changes);
        kept.retainAll(Set.of(subscription == Subscription.PATTERN ? Change.CREATE : Change.DENY));
        boolean storesStarts = commit == Commit.AUTOMATIC || commit == Commit.POSITIONS;
        return new Program(false, subscription, scans, fromLatest && storesStarts, commit, seeks, members, kept);
    }

    /** Returns the prefix of the application's topics, and the id of its group. */
    String prefix() {
        return braid ? "device." : "reference.";
    }
}
