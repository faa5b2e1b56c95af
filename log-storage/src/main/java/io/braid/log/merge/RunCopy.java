package io.braid.log.merge;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.index.MergedKeys;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Copies the live batches of compacted segments to a new run, without compacting them further. Stateless; blocks. */
public final class RunCopy {
    private RunCopy() {}

    /** Writes a run that supersedes all of the given segments. */
    public static void write(
            CompactionView view, List<CompactedSet.Member> members, RunTarget target, long maxFileBytes, long nowMs)
            throws IOException {
        write(view, members, new CompactedRun(target, maxFileBytes, nowMs, CompactionBudget.UNLIMITED));
    }

    static void write(CompactionView view, List<CompactedSet.Member> members, CompactedRun run) throws IOException {
        MergedKeys keys =
                DirectoryKeys.ofRuns(view.segments(), CompactedSet.of(members).byRun());
        Set<Segment> obsolete =
                members.stream().map(CompactedSet.Member::segment).collect(Collectors.toSet());
        try (PartitionSource source = new PartitionSource(view);
                run) {
            for (PartitionKey key = keys.next(); key != null; key = keys.next()) {
                if (source.moveTo(key) && source.isCleanIn(obsolete)) {
                    run.copy(source);
                }
            }
            run.finish();
        }
    }
}
