package io.braid.broker.share;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The sums over several queues. {@link QueueStatus} explains the fields. Immutable.
 *
 * @param partitions the number of queues
 * @param problems the number of queues that report a problem
 */
public record QueueTotals(
        long partitions,
        long backlog,
        long inFlight,
        long retrying,
        long delayed,
        long oldestTimestampMs,
        long stuckKeys,
        long pendingDeadLetters,
        long deadLetters,
        long problems) {
    public static final QueueTotals NONE = new QueueTotals(0, 0, 0, 0, 0, -1, 0, 0, 0, 0);

    /** Sorts by problems, then by backlog, then by dead letters, each in descending order. */
    public static final Comparator<QueueTotals> URGENT_FIRST = Comparator.comparingLong(QueueTotals::problems)
            .thenComparingLong(QueueTotals::backlog)
            .thenComparingLong(QueueTotals::deadLetters)
            .reversed();

    public static QueueTotals sum(List<QueueStatus> queues) {
        return queues.stream().map(QueueTotals::of).reduce(NONE, QueueTotals::plus);
    }

    public static QueueTotals of(QueueStatus queue) {
        return new QueueTotals(
                1,
                queue.backlog(),
                queue.inFlight(),
                queue.retrying(),
                queue.delayed(),
                queue.oldestTimestampMs(),
                queue.stuckKeys(),
                queue.pendingDeadLetters(),
                queue.deadLetters(),
                queue.problem().isEmpty() ? 0 : 1);
    }

    public QueueTotals plus(QueueTotals other) {
        boolean older =
                other.oldestTimestampMs < 0 || (oldestTimestampMs >= 0 && oldestTimestampMs < other.oldestTimestampMs);
        return new QueueTotals(
                partitions + other.partitions,
                backlog + other.backlog,
                inFlight + other.inFlight,
                retrying + other.retrying,
                delayed + other.delayed,
                older ? oldestTimestampMs : other.oldestTimestampMs,
                stuckKeys + other.stuckKeys,
                pendingDeadLetters + other.pendingDeadLetters,
                deadLetters + other.deadLetters,
                problems + other.problems);
    }

    /** Returns the age of the oldest unfinished record, if there is one and its timestamp was read. */
    public Optional<Long> oldestAgeMs(long nowMs) {
        return oldestTimestampMs < 0 ? Optional.empty() : Optional.of(Math.max(0, nowMs - oldestTimestampMs));
    }
}
