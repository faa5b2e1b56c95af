package io.braid.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The ids of the topics that recent tables have changed, as a list from the newest table backward. Flushes and merges move
 * topics without changing them, so tables with files cannot be compared by their shared pages. Thread-safe.
 */
final class TopicJournal {
    /** The number of changes that a journal keeps. */
    static final int CAPACITY = 250_000;

    /** The size of a step itself, in changes. */
    private static final int STEP_OVERHEAD = 4;

    private static final int TRIM_INTERVAL = CAPACITY / 8;

    /** Two elements per change. */
    private final long[] ids;

    final boolean onlyCreations;
    final boolean mirrorStatesChanged;

    /** The size of this step and all earlier ones. */
    private final long total;

    private volatile TopicJournal previous;

    /** Creates a journal without a history. */
    TopicJournal() {
        this(null, new long[0], true, false);
    }

    private TopicJournal(TopicJournal previous, long[] ids, boolean onlyCreations, boolean mirrorStatesChanged) {
        this.previous = previous;
        this.ids = ids;
        this.onlyCreations = onlyCreations;
        this.mirrorStatesChanged = mirrorStatesChanged;
        this.total = previous == null ? 0 : previous.total + ids.length / 2 + STEP_OVERHEAD;
    }

    /** Returns the journal of a derived table. */
    TopicJournal then(long[] changedIds, boolean areCreations, boolean changesMirrorStates) {
        TopicJournal next = new TopicJournal(this, changedIds, areCreations, changesMirrorStates);
        if (next.total / TRIM_INTERVAL > total / TRIM_INTERVAL) {
            for (TopicJournal step = this; step != null; step = step.previous) {
                if (next.total - step.total > CAPACITY) {
                    step.previous = null;
                }
            }
        }
        return next;
    }

    /**
     * Returns the steps of both journals after their common ancestor, or empty if that is unknown. Journals diverge while a
     * broker follows a remote controller instead of the one in its process.
     */
    Optional<List<TopicJournal>> stepsSince(TopicJournal older) {
        List<TopicJournal> steps = new ArrayList<>();
        TopicJournal step = this;
        TopicJournal other = older;
        while (step != null && other != null) {
            if (step.equals(other)) {
                return Optional.of(steps);
            } else if (step.total >= other.total) {
                steps.add(step);
                step = step.previous;
            } else {
                steps.add(other);
                other = other.previous;
            }
        }
        return Optional.empty();
    }

    /** Returns the ids of this step, possibly with duplicates. */
    Stream<Uuid> ids() {
        return IntStream.range(0, ids.length / 2).mapToObj(i -> new Uuid(ids[2 * i], ids[2 * i + 1]));
    }
}
