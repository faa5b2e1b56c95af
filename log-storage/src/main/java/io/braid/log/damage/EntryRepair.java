package io.braid.log.damage;

import io.braid.log.entry.LostEntries;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.read.LostSegments;
import io.braid.log.segment.Segment;
import io.braid.log.table.EpochTable;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One attempt to fill the holes of a log. Created on the shard thread, and then used by one thread at a time; blocks.
 *
 * <p>Most holes are filled in place. But if recovery has skipped a hole, the log has a <em>gap</em>, and its tables lack those entries.
 * They are then written while the log closes, and the next recovery replays them.
 */
public final class EntryRepair {
    private final LogContext context;
    private final int logTag;
    private final LogDamage damage;
    private final List<Segment> segments;
    private final LostSegments lost;
    private final Map<Segment, Map<PartitionKey, Long>> unindexed = new HashMap<>();
    private final EpochTable epochs;
    private final long countedFrom;
    private final Optional<LostEntries> gap;
    private final boolean mayReplay;
    private final List<HolePatch> deferred = new ArrayList<>();

    /** @param mayReplay whether the log ends where recovery left it, and can be replayed from before the end of its gap */
    public EntryRepair(
            LogContext context,
            int logTag,
            LogDamage damage,
            LostSegments lost,
            EpochTable epochs,
            long countedFrom,
            Optional<LostEntries> gap,
            boolean mayReplay) {
        this.context = context;
        this.logTag = logTag;
        this.damage = damage;
        this.segments = lost.segments().all();
        this.lost = lost;
        this.epochs = epochs;
        this.countedFrom = countedFrom;
        this.gap = gap;
        this.mayReplay = mayReplay && afterGap().stream().allMatch(one -> one.isSealed() && !one.isSorted());
    }

    private List<Segment> afterGap() {
        return segments.stream()
                .filter(one -> gap.isPresent() && one.endLsn() >= gap.get().fromLsn())
                .toList();
    }

    /** Returns whether a log still has the segments for which this repair was prepared. */
    public boolean isOf(List<Segment> current) {
        return segments.equals(current);
    }

    public List<Hole> holes() {
        return damage.holes();
    }

    private boolean isInGap(Hole hole) {
        return gap.filter(one -> hole.lacksEntries() && hole.fromLsn() < one.toLsn() && hole.toLsn() > one.fromLsn())
                .isPresent();
    }

    /**
     * Returns the epoch of an entry at or after the end of a hole. A log that has this epoch has the same entries up to there. The
     * table misses an epoch that starts in a gap.
     */
    public int epochOf(Hole hole) {
        return epochs.epochAt(isInGap(hole) ? hole.toLsn() : hole.toLsn() - 1);
    }

    /** Repairs corrupt frames, or a header with one flipped bit. Neither needs another replica. */
    public boolean correct(Hole hole) throws IOException {
        return apply(hole.lacksEntries() ? HoleEntries.correct(hole, logTag) : HolePatch.of(hole, List.of()));
    }

    /** Fills a hole with the results of {@link io.braid.log.LogRepairs#entriesAt} on other replicas. */
    public boolean patch(Hole hole, List<ByteBuffer> copies) throws IOException {
        return apply(HoleEntries.combine(hole, copies));
    }

    private boolean apply(Optional<HolePatch> found) throws IOException {
        if (found.isEmpty()) {
            return false;
        }
        HolePatch patch = found.get();
        if (mayReplay && isInGap(patch.hole())) {
            return deferred.add(patch);
        }
        // A log that has continued without a batch may have reused its offsets.
        return !patch.addsBatches() && damage.fill(patch, Optional.empty());
    }

    /** Replaces a hole's entries with fillers, so that the log can be merged and copied. */
    public boolean discard(Hole hole) throws IOException {
        Optional<HolePatch> patch = HoleEntries.fillers(hole, epochs, hole.fromLsn() >= countedFrom);
        boolean filled = patch.isPresent() && damage.fill(patch.get(), Optional.of(unindexed(hole.segment())));
        if (filled && patch.get().addsBatches()) {
            hole.segment().onIndexCorrupt();
        }
        return filled;
    }

    /** Reads the index of every partition, so it keeps the result for the segment's other holes. */
    private Map<PartitionKey, Long> unindexed(Segment segment) throws IOException {
        if (!unindexed.containsKey(segment)) {
            unindexed.put(segment, lost.lastMissingIn(segment.ordinal()));
        }
        return unindexed.get(segment);
    }

    /** Returns whether a replay would shrink the gap, because it has patches, or because its files are intact again. */
    public boolean needsReplay() {
        List<Segment> replayed = afterGap();
        return !deferred.isEmpty()
                || (mayReplay
                        && !replayed.isEmpty()
                        && replayed.get(0).firstLsn() <= gap.orElseThrow().fromLsn()
                        && replayed.get(replayed.size() - 1).endLsn()
                                >= gap.orElseThrow().toLsn()
                        && IntStream.range(1, replayed.size())
                                .allMatch(i -> replayed.get(i - 1).endLsn()
                                        >= replayed.get(i).firstLsn())
                        && replayed.stream().noneMatch(one -> one.file().isMissing())
                        && damage.areIntact(replayed));
    }

    /** Writes the patches of the gap into a closed log. After the first step, every recovery finds the remaining holes by itself. */
    public void prepareReplay() throws IOException {
        LogFiles files = context.files();
        files.removeCheckpointsAbove(gap.orElseThrow().toLsn() - 1);
        Files.deleteIfExists(files.keyManifest()); // An index that was built during the gap lacks its records.
        files.removeIndexesFrom(deferred.stream()
                .filter(HolePatch::addsBatches)
                .mapToInt(patch -> patch.hole().segment().ordinal())
                .min()
                .orElse(Integer.MAX_VALUE));
        for (HolePatch patch : deferred) {
            patch.write(logTag);
        }
    }
}
