package io.braid.broker.http.record;

import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * A scan's progress in one shard. It stops before a batch of an open transaction, because a cursor has no room for the
 * partitions to which it would have to return. Used by one thread at a time.
 */
final class ShardLane extends Lane {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final LongPredicate awaited;
    private ShardProgress cursor;
    /** The position of the next request. It is ahead of the cursor during the search for the mark. */
    private ShardPosition requested;
    /** The position after the last response. */
    private ShardPosition received;

    private long endOffset = UNKNOWN;
    /** A lower bound of the log-wide offset of the first batch that the last response could not deliver. */
    private long stableEnd;

    /** @param awaited tests whether the client needs the records from a log-wide offset, even if a transaction hides them */
    ShardLane(ShardProgress cursor, LongPredicate awaited) {
        this.awaited = awaited;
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
        stableEnd = requested.offset();
        scanned.forEach((partition, kind, firstOffset, bytes) -> {
            if (kind == ScannedBatches.Kind.UNSTABLE) {
                setObstacle(Optional.of(ScanWarning.OPEN_TRANSACTION));
            } else if (obstacle().isEmpty()) {
                Batch batch = Batch.of(partition, bytes, firstOffset, kind == ScannedBatches.Kind.READABLE);
                batches.add(batch);
                stableEnd += Math.min(BatchHeader.count(bytes, 0), batch.end() - firstOffset);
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

    @Override
    boolean atEnd() {
        return isEmpty() && (cursor.position().offset() >= endOffset || isHeldBeyondInterest());
    }

    /** Returns whether an open transaction hides only records that the client does not wait for. */
    boolean isHeldBeyondInterest() {
        return obstacle().equals(Optional.of(ScanWarning.OPEN_TRANSACTION)) && !awaited.test(stableEnd);
    }

    /** Returns the log-wide end that the first response reported. */
    OptionalLong endOffset() {
        return endOffset == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(endOffset);
    }
}
