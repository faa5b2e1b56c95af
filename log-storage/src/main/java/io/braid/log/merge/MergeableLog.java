package io.braid.log.merge;

import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.TableSnapshot;
import java.util.List;
import java.util.Optional;

/** The operations that merging needs from a log. Called on the shard thread, except for {@link #committedLsn}. */
public interface MergeableLog {
    SegmentSet segments();

    /** Returns the active segment, if any. */
    Optional<Segment> active();

    TableSnapshot snapshot();

    long nextLsn();

    /** Returns the LSN below which entries are never truncated. Any thread. */
    long committedLsn();

    int logTag();

    /** Returns whether the log has an archive, in which case the leader merges the objects instead. */
    boolean hasArchive();

    /** Rolls the active segment. The next append starts a new one. */
    void rollActive();

    /**
     * Replaces segments with a merged segment. Older views use the old segments until their files are deleted, and then
     * repeat their lookups.
     */
    void replace(List<Segment> old, Segment created);
}
