package io.braid.broker.queue.core;

import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueId;
import java.util.List;
import java.util.Optional;

/**
 * A request to find the unfinished records of a queue that are deleted, or soon will be. Immutable.
 *
 * @param queue identifies the instance of the queue, which a reset or reload replaces
 * @param passed the number of records that this instance's cursor has passed
 * @param oldestOffset the lowest unfinished offset that does not wait for a delay, or the cursor
 * @param keptOffset the lowest offset that is kept for a redrive although the group has a dead-letter topic, or the cursor
 * @param latest the delay that ends last
 * @param ranges ascending offsets to look up, in case they were deleted from the middle of the log
 * @param blocking the waiting ones among {@code ranges} that block other records; any topic can lose them to an erasure
 * @param unread the sample of the previous check
 */
public record RetentionCheck(
        QueueId id,
        Object queue,
        long cursor,
        long passed,
        long oldestOffset,
        long keptOffset,
        Optional<Delay> latest,
        List<AcquiredRange> ranges,
        List<AcquiredRange> blocking,
        Optional<Unread> unread) {
    /** Returns the offset from which the snapshot of the log must be readable. */
    public long lowestOffset() {
        long probes = Math.min(
                latest.map(Delay::offset).orElse(oldestOffset),
                unread.map(Unread::witness).orElse(oldestOffset));
        return Math.min(
                Math.min(Math.min(oldestOffset, keptOffset), probes),
                ranges.isEmpty() ? oldestOffset : ranges.get(0).firstOffset());
    }

    /** Creates a check for a partition that has only a cursor. */
    public static RetentionCheck ofCursor(QueueId id, long cursor) {
        return new RetentionCheck(
                id, id, cursor, 0, cursor, cursor, Optional.empty(), List.of(), List.of(), Optional.empty());
    }

    public static String describeLoss(long records, boolean atLeast) {
        return "Retention, compaction, a deletion or an erasure removed " + (atLeast ? "at least " : "") + records
                + " of the queue's unfinished records. If you did not intend that, raise the retention or add workers.";
    }

    /** The due time of a record at or shortly before an offset. */
    public record Delay(long offset, long dueMs) {}

    /**
     * A count of a view's records from the cursor to {@code endOffset}. The offsets of a view do not reveal how many records were deleted, so the next check counts again.
     *
     * @param witness the offset among the first of those records that expires first
     */
    public record Unread(long endOffset, long records, long passed, long witness) {}

    /**
     * The findings of a check.
     *
     * @param expiryStamp the stamp of the latest expiry of a view's records from the cursor on, or 0
     * @param lostUnread the deleted records of a view that the cursor had not passed
     * @param warning a message about records that retention will soon delete, or ""
     */
    public record Result(
            DeletedOffsets deleted, long expiryStamp, long lostUnread, Optional<Unread> unread, String warning) {}
}
