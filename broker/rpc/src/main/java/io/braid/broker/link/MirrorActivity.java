package io.braid.broker.link;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The work of one broker, or of several combined, for a link.
 *
 * @param errors the reasons why the source or a broker is unavailable
 * @param partitions stopped partitions first, then failing ones, then by descending lag; idle partitions without lag
 *     may be missing
 * @param driver empty unless the link's driver has reported
 */
public record MirrorActivity(Totals totals, List<String> errors, List<Partition> partitions, Optional<Driver> driver) {
    public static final MirrorActivity IDLE =
            new MirrorActivity(new Totals(0, 0, 0, 0, 0, 0, 0, true), List.of(), List.of(), Optional.empty());

    /** The activity of a broker that has not started to copy. */
    public static final MirrorActivity UNKNOWN = of(new Totals(0, 0, 0, 0, 0, 0, 0, false), "", List.of());

    private static final Comparator<Partition> PROBLEMS_FIRST = Comparator.comparing(
                    (Partition partition) -> !partition.stopped())
            .thenComparing(partition -> partition.problem().isEmpty())
            .thenComparingLong(partition -> -partition.lagRecords())
            .thenComparing(Partition::topic)
            .thenComparingInt(Partition::partition);

    public MirrorActivity {
        errors = List.copyOf(errors);
        partitions = List.copyOf(partitions);
    }

    /**
     * Sums over all partitions.
     *
     * @param failingPartitions the partitions with an error that is being retried
     * @param lagRecords the sum of the known lags, without stopped partitions
     * @param lagMs the longest time since a partition last had everything that the source had
     * @param copiedRecords the records that the brokers have copied since they started
     * @param complete whether every partition has been checked; until then, the lag may be larger
     */
    public record Totals(
            int activePartitions,
            int stoppedPartitions,
            int failingPartitions,
            long lagRecords,
            long lagMs,
            long copiedRecords,
            long copiedBytes,
            boolean complete) {
        Totals plus(Totals other) {
            return new Totals(
                    activePartitions + other.activePartitions,
                    stoppedPartitions + other.stoppedPartitions,
                    failingPartitions + other.failingPartitions,
                    lagRecords + other.lagRecords,
                    Math.max(lagMs, other.lagMs),
                    copiedRecords + other.copiedRecords,
                    copiedBytes + other.copiedBytes,
                    complete && other.complete);
        }
    }

    /**
     * The state of one partition.
     *
     * @param endOffset the copy's end offset, or -1 if it is unknown
     * @param sourceEndOffset the source's end offset, or -1 if it is unknown
     * @param fault the reason why the partition has stopped, such as {@code truncated}, or ""
     * @param problem the fault or an error that is being retried, as a sentence; or ""
     */
    public record Partition(
            String topic,
            int partition,
            long endOffset,
            long sourceEndOffset,
            long lagMs,
            String fault,
            String problem) {
        public long lagRecords() {
            return endOffset < 0 ? 0 : Math.max(0, sourceEndOffset - endOffset);
        }

        public boolean stopped() {
            return !fault.isEmpty();
        }
    }

    /**
     * The report of a link's driver.
     *
     * @param topicsSyncedMs when topics and settings were last read from the source, in epoch milliseconds, or -1
     * @param offsetsSyncedMs the same for group offsets
     * @param notes the items that the link does not copy, most urgent first
     * @param omittedNotes the number of further notes
     * @param waitingFor the current obstacle of each promotion in progress, by promotion id
     */
    public record Driver(
            long topicsSyncedMs,
            long offsetsSyncedMs,
            List<Note> notes,
            long omittedNotes,
            Map<Long, String> waitingFor) {
        /** Stands in for a driver that has not reported. */
        public static final Driver SILENT = new Driver(-1, -1, List.of(), 0, Map.of());

        public Driver {
            notes = List.copyOf(notes);
            waitingFor = Map.copyOf(waitingFor);
        }
    }

    /**
     * An item at the source that the link does not copy, or that behaves differently here.
     *
     * @param kind such as "topic", "group" or "user"
     * @param subject the item's name, or "" for all items of the kind
     * @param command the shell command that recreates the item or removes the obstacle, or ""
     */
    public record Note(String kind, String subject, String message, String command) {}

    /** Returns the activity of one broker's fetcher, whose error is "" while the source is reachable. */
    public static MirrorActivity of(Totals totals, String error, List<Partition> partitions) {
        return new MirrorActivity(totals, error.isEmpty() ? List.of() : List.of(error), partitions, Optional.empty());
    }

    /** Returns the activity of a broker that has not reported. */
    public static MirrorActivity unavailable(String error) {
        return new MirrorActivity(UNKNOWN.totals, List.of(error), List.of(), Optional.empty());
    }

    /** Combines the reports of two brokers, and keeps the {@code maxPartitions} most urgent partitions. */
    public MirrorActivity plus(MirrorActivity other, int maxPartitions) {
        return new MirrorActivity(
                totals.plus(other.totals),
                Stream.concat(errors.stream(), other.errors.stream()).distinct().toList(),
                Stream.concat(partitions.stream(), other.partitions.stream())
                        .sorted(PROBLEMS_FIRST)
                        .limit(maxPartitions)
                        .toList(),
                driver.or(other::driver));
    }
}
