package io.braid.log.salvage;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.PartitionIndex;
import io.braid.log.merge.CompactionView;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Infers the offsets of objects whose indexes are lost, from the other indexes and the partition rows. Blocks. */
final class Gaps {
    /** A partition's last known batch before a gap. */
    record Before(int segment, long endOffset, int leaderEpoch, long timestampMs) {
        static final Before NOTHING = new Before(-1, 0, 0, 0);
    }

    /** The offsets from the end of {@code before} up to {@code endOffset}. */
    record Gap(Before before, long endOffset) {}

    private final CompactionView log;
    private final List<CatalogEntry> lostInOrder;
    private final Map<CatalogEntry, SortedMap<PartitionKey, Gap>> gaps = new HashMap<>();
    private final Map<PartitionKey, Before> latest = new HashMap<>();

    /** @param log a log that was opened without the lost objects */
    Gaps(CompactionView log, List<CatalogEntry> lost) throws IOException {
        this.log = log;
        this.lostInOrder = lost.stream().filter(entry -> !entry.isCompacted()).toList();
        lost.forEach(entry -> gaps.put(entry, new TreeMap<>()));
        try (TableReader partitions = log.tables().reader()) {
            if (!lostInOrder.isEmpty()) {
                for (Segment segment : log.segments().archived().segments()) {
                    segment.index().forEach(entry -> followLink(segment, entry));
                }
                partitions.forEach(this::checkEnd);
            }
            for (CatalogEntry entry : lost) {
                if (entry.isCompacted()) {
                    partitions.forEach(state -> checkCompacted(entry, state));
                }
            }
        }
    }

    SortedMap<PartitionKey, Gap> in(CatalogEntry lost) {
        return gaps.get(lost);
    }

    private boolean followLink(Segment segment, DirectoryEntry entry) {
        PartitionKey key = entry.key();
        for (CatalogEntry lost : lostInOrder) {
            if (lost.info().firstSegment() <= entry.previousSegment()
                    && entry.previousSegment() <= lost.info().lastSegment()) {
                in(lost).put(key, new Gap(latest.getOrDefault(key, Before.NOTHING), entry.firstOffset()));
            }
        }
        latest.put(
                key,
                new Before(segment.ordinal(), entry.lastOffset() + 1, entry.lastLeaderEpoch(), entry.maxTimestamp()));
        return true;
    }

    /** Finds the gap between a partition's last archived batch and its local batches. */
    private boolean checkEnd(PartitionState state) throws IOException {
        Before before = latest.getOrDefault(PartitionKey.of(state), Before.NOTHING);
        CatalogEntry last = lostInOrder.get(lostInOrder.size() - 1);
        if (before.segment() < last.info().firstSegment()) {
            in(last).put(PartitionKey.of(state), new Gap(before, firstUncompacted(state, before.endOffset())));
        }
        return true;
    }

    /** A compacted object may have had any compacted offset of the partitions between its neighbors in the run. */
    private boolean checkCompacted(CatalogEntry lost, PartitionState state) throws IOException {
        PartitionKey key = PartitionKey.of(state);
        if (log.segments().compacted().members().stream()
                .filter(member -> member.run() == lost.run())
                .allMatch(member -> member.segment().ordinal() < lost.info().firstSegment()
                        ? member.last().compareTo(key) <= 0
                        : member.first().compareTo(key) >= 0)) {
            in(lost).put(key, new Gap(Before.NOTHING, contiguousFrom(state)));
        }
        return true;
    }

    private long firstUncompacted(PartitionState state, long fromOffset) throws IOException {
        PartitionIndex index = log.index().of(state);
        BatchCursor cursor = index.from(Math.max(fromOffset, index.compactedEnd()));
        return cursor.next() ? cursor.baseOffset() : state.nextOffset();
    }

    /** Returns the offset from which a partition has every batch. */
    private long contiguousFrom(PartitionState state) throws IOException {
        PartitionIndex index = log.index().of(state);
        long from = Math.max(state.logStartOffset(), index.compactedEnd());
        long next = from;
        for (BatchCursor cursor = index.from(from); cursor.next(); next = cursor.lastOffset() + 1) {
            from = cursor.baseOffset() > next ? cursor.baseOffset() : from;
        }
        return next < state.nextOffset() ? state.nextOffset() : from;
    }
}
