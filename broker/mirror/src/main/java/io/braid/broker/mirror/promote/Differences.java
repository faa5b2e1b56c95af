package io.braid.broker.mirror.promote;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.promote.PromotionCalls.SourceEnd;
import io.braid.broker.mirror.source.CopyFault;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the ways in which copies differ from their source, in bounded memory, and describes them for the operator. */
final class Differences {
    /** The most partitions that a report names for each kind of difference. */
    static final int MAX_NAMED = 10;

    private final List<String> lagging = new ArrayList<>();
    private final List<String> diverged = new ArrayList<>();
    private final List<String> open = new ArrayList<>();
    private long laggingPartitions;
    private long missingOffsets;
    private long divergedPartitions;
    private long openPartitions;
    private long newestTimestampMs = -1;
    private String obstacle = "";
    private boolean obstacleIsPermanent;
    private Optional<Partition> firstLagging = Optional.empty();

    /** Adds a partition whose end at the source is unknown. */
    void add(Partition partition, CopyEnd copy) {
        add(partition, copy, new SourceEnd(copy.endOffset(), false));
    }

    void add(Partition partition, CopyEnd copy, SourceEnd source) {
        long sourceEnd = source.offset();
        newestTimestampMs = Math.max(newestTimestampMs, copy.lastTimestampMs());
        String fault = source.diverged() ? CopyFault.TRUNCATED.problem() : faultOf(copy, sourceEnd);
        if (!fault.isEmpty()) {
            divergedPartitions++;
            name(diverged, partition.label() + " stopped at offset " + copy.endOffset() + ": " + fault);
            if (!obstacleIsPermanent) {
                obstacleIsPermanent = true;
                obstacle = partition.label() + " cannot catch up: " + fault + "; delete the topic here, or promote it"
                        + " with --topic " + partition.topic().name() + " --force";
            }
        } else if (sourceEnd > copy.endOffset()) {
            laggingPartitions++;
            firstLagging = firstLagging.or(() -> Optional.of(partition));
            missingOffsets += sourceEnd - copy.endOffset();
            name(lagging, partition.label() + " lacks offsets " + copy.endOffset() + " to " + (sourceEnd - 1));
            noteObstacle(partition.label() + " lags by " + (sourceEnd - copy.endOffset())
                    + " offsets; if the lag persists, stop the producers at the source");
        }
        if (copy.openTransactions() > 0) {
            openPartitions++;
            name(open, partition.label() + " had an open transaction from offset " + copy.firstOpenOffset());
            noteObstacle(partition.label() + " has an open transaction from offset " + copy.firstOpenOffset()
                    + "; wait until its producer or the source ends it");
        }
    }

    private static String faultOf(CopyEnd copy, long sourceEnd) {
        if (!copy.fault().isEmpty()) {
            return copy.fault();
        }
        if (sourceEnd < 0) {
            return "the source no longer has the partition";
        }
        return sourceEnd < copy.endOffset() ? "the source ends earlier, at offset " + sourceEnd : "";
    }

    private void noteObstacle(String sentence) {
        obstacle = obstacle.isEmpty() ? sentence : obstacle;
    }

    private static void name(List<String> lines, String line) {
        if (lines.size() < MAX_NAMED) {
            lines.add(line);
        }
    }

    Optional<Partition> firstLagging() {
        return firstLagging;
    }

    /** Returns the most serious reason why a promotion must wait, or "" if the copies are complete. */
    String obstacle() {
        return obstacle;
    }

    /**
     * Returns the report of a forced promotion.
     *
     * @param sourceError the reason why the source could not be compared, or ""
     * @param lastKnownLag the lag when the source last responded; reported only with an error
     */
    List<String> report(String sourceError, List<String> lastKnownLag) {
        List<String> report = new ArrayList<>();
        if (!sourceError.isEmpty()) {
            report.add("records that the source received after the last copy may be missing, because it could not be"
                    + " compared: " + sourceError);
            if (newestTimestampMs >= 0) {
                report.add("the newest record in the checked copies has the timestamp "
                        + Instant.ofEpochMilli(newestTimestampMs));
            }
            report.addAll(lastKnownLag);
        }
        if (laggingPartitions > 0) {
            report.add("missing here: " + count(missingOffsets, "offset") + " in "
                    + count(laggingPartitions, "partition"));
            report.addAll(lagging);
        }
        if (divergedPartitions > 0) {
            report.add("different from the source: " + count(divergedPartitions, "partition"));
            report.addAll(diverged);
        }
        if (openPartitions > 0) {
            report.add("aborted here: the open transactions of " + count(openPartitions, "partition")
                    + ", which the source may have committed");
            report.addAll(open);
        }
        if (!report.isEmpty()) {
            report.add("partitions are copied independently, so a transaction may be split: committed in some"
                    + " partitions, and aborted or missing in others");
        }
        return report;
    }

    private static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
