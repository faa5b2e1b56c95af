package io.braid.broker.http.record.scan;

import io.braid.broker.http.record.read.ScanWarning;
import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A scan's progress in one shard. It stops before a batch of an open transaction, because a cursor has no room for the
 * partitions to which it would have to return. Used by one thread at a time.
 */
final class ShardLane extends ScanLane {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private ShardProgress cursor;
    /** The position of the next request. It is ahead of the cursor during the search for the mark. */
    private ShardPosition requested;
    /** The position after the last response. */
    private ShardPosition received;

    private long endOffset = UNKNOWN;

    /** The first batch that an open transaction hides in the last response, or null. */
    private PartitionOffset hidden;

    ShardLane(ShardProgress cursor) {
        this.cursor = cursor;
        this.requested = cursor.position();
        this.received = requested;
    }

    ShardProgress cursor() {
        return cursor;
    }

    ShardPosition requestPosition() {
        return requested;
    }

    /** Accepts the successful response for {@link #requestPosition}. The lane must be empty. */
    Optional<ScanWarning> onResponse(ScanFetchResponse.Shard response) {
        setObstacle(Optional.empty());
        endOffset = Math.min(endOffset, response.endOffset());
        received = response.next();
        if (response.truncated()) {
            moveTo(received.offset() < cursor.position().offset() ? received : cursor.position());
            return Optional.of(ScanWarning.LOG_TRUNCATED);
        }
        List<Batch> batches = stableBatches(response.batches());
        if (cursor.mark().isPresent() && !removeThrough(cursor.mark().get(), batches)) {
            return onMarkMissing(response.endOffset());
        }
        cursor = new ShardProgress(requested, cursor.mark());
        buffer(batches, response.batches().sizeInBytes());
        finishResponse();
        return Optional.empty();
    }

    private List<Batch> stableBatches(ScannedBatches scanned) {
        List<Batch> batches = new ArrayList<>();
        hidden = null;
        scanned.forEach((partition, kind, firstOffset, bytes) -> {
            if (kind == ScannedBatches.Kind.UNSTABLE) {
                setObstacle(Optional.of(ScanWarning.OPEN_TRANSACTION));
                hidden = hidden == null ? new PartitionOffset(partition, BatchHeader.baseOffset(bytes, 0), -1) : hidden;
            } else if (obstacle().isEmpty()) {
                batches.add(Batch.of(partition, bytes, firstOffset, kind == ScannedBatches.Kind.READABLE));
            }
        });
        return batches;
    }

    /** Removes the marked record and its predecessors, or returns false if the batches do not contain it. */
    private static boolean removeThrough(ShardProgress.Mark mark, List<Batch> batches) {
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (batch.partition() == mark.partition()
                    && batch.leaderEpoch() == mark.leaderEpoch()
                    && batch.from() <= mark.offset()
                    && mark.offset() < batch.end()) {
                batches.set(i, batch.startingAt(mark.offset() + 1));
                batches.subList(0, mark.offset() + 1 < batch.end() ? i : i + 1).clear();
                return true;
            }
        }
        return false;
    }

    /** Continues the search. If the marked record no longer exists, any record after the position may be unread. */
    private Optional<ScanWarning> onMarkMissing(long logEnd) {
        if (obstacle().isPresent()) {
            return Optional.empty();
        }
        if (received.offset() < Math.min(cursor.mark().orElseThrow().before(), logEnd)) {
            requested = received;
            return Optional.empty();
        }
        moveTo(cursor.position());
        return Optional.of(ScanWarning.RECORDS_REPEATED);
    }

    @Override
    void onRead(Batch batch, long next) {
        var mark = new ShardProgress.Mark(batch.partition(), next - 1, batch.leaderEpoch(), received.offset());
        cursor = new ShardProgress(cursor.position(), Optional.of(mark));
        finishResponse();
    }

    private void finishResponse() {
        if (isEmpty() && obstacle().isEmpty()) {
            moveTo(received);
        }
    }

    private void moveTo(ShardPosition position) {
        cursor = ShardProgress.at(position);
        requested = position;
    }

    /** Returns the log-wide end that the first response reported. */
    OptionalLong endOffset() {
        return endOffset == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(endOffset);
    }

    /** Returns whether the lane has nothing to read until a transaction ends. */
    boolean isHeld() {
        return isEmpty() && obstacle().equals(Optional.of(ScanWarning.OPEN_TRANSACTION));
    }

    /** Returns whether a scan has found the batch at which this lane {@linkplain #isHeld is held}. */
    boolean isHeldIn(ScannedBatches scanned) {
        boolean[] found = {false};
        scanned.forEach((partition, kind, firstOffset, bytes) ->
                found[0] |= partition == hidden.partition() && BatchHeader.baseOffset(bytes, 0) == hidden.offset());
        return found[0];
    }

    /** Treats a held lane as complete. It must not fetch again. */
    void endHere() {
        setObstacle(Optional.empty());
        endOffset = cursor.position().offset();
    }

    @Override
    boolean atEnd() {
        return isEmpty() && cursor.position().offset() >= endOffset;
    }
}
