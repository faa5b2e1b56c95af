package io.braid.log.merge;

import io.braid.log.index.MergedKeys;
import io.braid.log.index.SegmentIndex;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates the live bytes of each compacted segment, and selects the runs that a pass absorbs. Passes keep the
 * estimates current, so the runs are read only once after a restart, and then hourly for the effects of retention and
 * topic deletion. A wrong estimate costs only space or copying. Used by one thread at a time; blocks.
 */
final class RunUsage {
    private static final long SURVEY_INTERVAL_MS = 3600_000;
    private static final int FEW_RUNS = 3;
    private static final long UNSET = Long.MIN_VALUE;

    private final Map<Segment, Usage> usage = new HashMap<>();
    private long surveyedMs = UNSET;
    private long surveyedLsn = -1;

    /** The size of a segment's batches. */
    private static final class Usage {
        long bytes;
        long liveBytes;
    }

    void reset() {
        usage.clear();
    }

    void onWritten(Segment segment, long bytes) {
        Usage written = new Usage();
        written.bytes = bytes;
        written.liveBytes = bytes;
        usage.put(segment, written);
    }

    /**
     * Accounts for a pass, and returns the runs whose remaining live batches it must copy.
     *
     * @param work the partitions that the pass compacts
     */
    List<List<CompactedSet.Member>> absorb(CompactionView view, PartitionSource source, PassSize work, long nowMs)
            throws IOException {
        CompactedSet set = view.segments().compacted();
        usage.keySet().removeIf(segment -> set.get(segment.ordinal()) == null);
        surveyedMs = surveyedMs == UNSET ? nowMs : surveyedMs;
        boolean outdated = nowMs - surveyedMs >= SURVEY_INTERVAL_MS && view.asOfLsn() != surveyedLsn;
        if (outdated || (work.bytes() > 0 && usage.size() < set.members().size())) {
            survey(view.segments(), source);
            surveyedMs = nowMs;
            surveyedLsn = view.asOfLsn();
        } else if (work.bytes() == 0) {
            return List.of();
        }
        usage.forEach((segment, used) -> used.liveBytes = Math.max(0, used.liveBytes - work.superseded(segment)));
        return select(set, work.bytes());
    }

    private List<List<CompactedSet.Member>> select(CompactedSet set, long passBytes) {
        List<List<CompactedSet.Member>> absorbed = new ArrayList<>();
        List<List<CompactedSet.Member>> runs = set.byRun();
        // A pass typically keeps half of its input. Assuming that it keeps all merges sooner, which bounds the runs.
        long size = runs.size() < FEW_RUNS ? passBytes / 2 : passBytes;
        boolean smallest = size > 0;
        for (List<CompactedSet.Member> run : runs) {
            List<Usage> used =
                    run.stream().map(member -> usage.get(member.segment())).toList();
            long liveBytes = used.stream().mapToLong(one -> one.liveBytes).sum();
            smallest &= liveBytes <= size;
            if (MergePlanner.shouldAbsorb(
                    used.stream().mapToLong(one -> one.bytes).sum(), liveBytes, smallest)) {
                absorbed.add(run);
                size += liveBytes;
                used.forEach(one -> one.liveBytes = 0);
            }
        }
        return absorbed;
    }

    private void survey(SegmentList segments, PartitionSource source) throws IOException {
        MergedKeys keys = DirectoryKeys.ofRuns(segments, segments.compacted().byRun());
        for (CompactedSet.Member member : segments.compacted().members()) {
            Usage used = new Usage();
            usage.put(member.segment(), used);
            Optional<SegmentIndex> index = segments.find(member.segment().ordinal());
            if (index.isPresent()) {
                index.get().forEach(entry -> {
                    used.bytes += entry.bytes();
                    return true;
                });
            }
        }
        for (PartitionKey key = keys.next(); key != null; key = keys.next()) {
            source.moveTo(key);
            for (SegmentSlice slice : source.clean()) {
                usage.get(slice.segment()).liveBytes += source.bytesBelow(List.of(slice), Long.MAX_VALUE);
            }
        }
    }
}
