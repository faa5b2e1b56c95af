package io.braid.log.retention;

import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The work that a log's retention checks have completed, so that the next check can follow what has changed. It grows
 * with the number of segments, not partitions, and is not stored: without it, a check only takes longer. Owned by the
 * shard thread.
 */
public final class RetentionProgress {
    /** If more partitions than this must be revisited, the next check starts from scratch. */
    static final int MAX_REVISITS = 8192;

    private Checked checked = Checked.NOTHING;
    private Set<PartitionKey> revisits = new HashSet<>();

    /**
     * The state after a complete check. Immutable.
     *
     * @param leaderEpoch the epoch of the check, or -1 on a follower
     * @param atMs the reference time of the check
     * @param belowSegment all segments below this ordinal were sealed and checked, so a merge of them counts as checked
     */
    record Checked(
            int leaderEpoch,
            long policyVersion,
            long atMs,
            int belowSegment,
            Map<Segment, SegmentExpiry> segments,
            UnsealedEvents.Checked unsealed) {
        static final Checked NOTHING =
                new Checked(Integer.MIN_VALUE, 0, Long.MIN_VALUE, 0, Map.of(), UnsealedEvents.Checked.NOTHING);
    }

    /** See {@link RetentionChecks#revisit}. */
    public void revisit(PartitionKey partition) {
        if (revisits.size() <= MAX_REVISITS) {
            revisits.add(partition);
        }
    }

    Checked checked() {
        return checked;
    }

    void checked(Checked newer) {
        checked = newer;
    }

    /** Returns and forgets the partitions to revisit. The set is incomplete if it exceeds {@link #MAX_REVISITS}. */
    Set<PartitionKey> takeRevisits() {
        Set<PartitionKey> taken = revisits;
        revisits = new HashSet<>();
        return taken;
    }
}
