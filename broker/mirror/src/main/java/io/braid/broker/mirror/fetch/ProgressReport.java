package io.braid.broker.mirror.fetch;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.link.MirrorActivity.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Summarizes a link's active set. Stateless. */
final class ProgressReport {

    private static final int MAX_PARTITIONS = 1_000;
    /** The age up to which the knowledge about inactive partitions counts as current. */
    private static final long FRESH_MS = 3_000;

    private static final Comparator<Partition> WORST_FIRST = Comparator.comparing(Partition::stopped)
            .thenComparing(one -> !one.problem().isEmpty())
            .thenComparingLong(Partition::lagRecords)
            .reversed();

    private ProgressReport() {}

    static MirrorActivity of(
            Collection<ActivePartition> active,
            StoppedPartitions faults,
            boolean scanned,
            long currentMs,
            CopyTotals totals,
            String error,
            long nowMs) {
        List<Partition> notable = new ArrayList<>(faults.listed());
        int stopped = faults.count();
        int failing = 0;
        long lagRecords = 0;
        long unknownMs = nowMs - currentMs;
        long lagMs = unknownMs > FRESH_MS ? unknownMs : 0;
        boolean complete = scanned;
        for (ActivePartition partition : active) {
            PartitionFetcher core = partition.core;
            if (partition.revisited && !core.measured() && !core.failing()) {
                continue; // the feed still covers it, like an inactive partition
            }
            boolean hasStopped = core.step() == PartitionFetcher.Step.STOPPED;
            long itsLagMs = hasStopped ? 0 : core.lagMs(nowMs);
            stopped += hasStopped ? 1 : 0;
            failing += core.failing() ? 1 : 0;
            lagRecords += hasStopped ? 0 : core.lagRecords();
            lagMs = Math.max(lagMs, itsLagMs);
            complete &= core.measured();
            if (hasStopped || core.failing() || core.lagRecords() > 0 || itsLagMs > 0) {
                notable.add(core.progress(partition.name.topic(), nowMs));
            }
        }
        notable.sort(WORST_FIRST);
        var sums = new MirrorActivity.Totals(
                active.size(), stopped, failing, lagRecords, lagMs, totals.records(), totals.bytes(), complete);
        return MirrorActivity.of(sums, error, notable.subList(0, Math.min(notable.size(), MAX_PARTITIONS)));
    }
}
