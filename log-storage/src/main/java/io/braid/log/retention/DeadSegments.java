package io.braid.log.retention;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds sealed and compacted segments without live data, in which every batch is below its log start offset, superseded
 * by a compacted segment, or from a deleted partition. Used once, on a background thread.
 */
public final class DeadSegments {
    private final SegmentList segments;
    private final TableSnapshot tables;
    private final long lsn;
    private final CompactedCursor compacted;

    /**
     * Creates a search.
     *
     * @param lsn the log's next LSN when the partition table snapshot was taken. Only segments below it are
     *     considered, and it must be committed before the search runs
     */
    public DeadSegments(SegmentList segments, TableSnapshot tables, long lsn) {
        this.segments = segments;
        this.tables = tables;
        this.lsn = lsn;
        this.compacted = segments.compacted().cursor();
    }

    public long lsn() {
        return lsn;
    }

    /**
     * Returns the segments without live data.
     *
     * @param checkpointLsn only segments below this LSN qualify, because the checkpoint preserves their partitions'
     *     offsets
     */
    public List<Segment> find(long checkpointLsn) throws IOException {
        List<Segment> dead = new ArrayList<>();
        try (TableReader partitions = tables.reader()) {
            for (Segment segment : segments.all()) {
                if (segment.isSealed()
                        && !segment.isMerging()
                        && !segment.isDropped()
                        && segment.endLsn() <= Math.min(lsn, checkpointLsn)
                        && !segment.holdsLive(entry -> isLive(partitions, entry))) {
                    dead.add(segment);
                }
            }
        }
        return dead;
    }

    /** Returns the compacted segments without live data. */
    public List<Segment> findCompacted() throws IOException {
        CompactedSet set = segments.compacted();
        List<Segment> dead = new ArrayList<>();
        try (TableReader partitions = tables.reader()) {
            for (CompactedSet.Member member : set.own()) {
                if (!member.segment().isDropped()
                        && !member.segment()
                                .holdsLive(entry -> isKept(partitions, entry) && compacted.isCurrent(member, entry))) {
                    dead.add(member.segment());
                }
            }
        }
        return dead;
    }

    /** Returns whether the found segments include the log's newest segment. */
    public boolean isNewest(List<Segment> found) {
        List<Segment> all = segments.all();
        return !found.isEmpty() && found.get(found.size() - 1) == all.get(all.size() - 1);
    }

    private boolean isLive(TableReader partitions, DirectoryEntry entry) throws IOException {
        return entry.lastOffset() >= compacted.endOffset(entry.key()) && isKept(partitions, entry);
    }

    private static boolean isKept(TableReader partitions, DirectoryEntry entry) throws IOException {
        PartitionState state = partitions.find(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
        return state != null && entry.lastOffset() >= state.logStartOffset();
    }
}
