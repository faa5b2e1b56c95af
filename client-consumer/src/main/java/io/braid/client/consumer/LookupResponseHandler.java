package io.braid.client.consumer;

import io.braid.client.consumer.AssignedPartition.Stage;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Applies the results of offset lookups. Each method takes the lookup's serial number, which is the value of
 * {@link AssignedPartition#lookups} when {@link Positions#takeUnsettled} returned the partition, and ignores obsolete
 * results. Guarded by the {@link Fetcher}'s lock.
 */
record LookupResponseHandler(
        FetchSettings settings,
        Positions positions,
        ReceivedChunks received,
        FetchSessions sessions,
        Delays delays,
        ReadFailures failures) {

    private static boolean awaits(AssignedPartition partition, int lookup) {
        return partition.lookupInFlight && partition.lookups == lookup;
    }

    private static boolean awaits(AssignedPartition partition, int lookup, Stage stage) {
        return awaits(partition, lookup) && partition.stage == stage;
    }

    /** @param offset negative if there is no committed offset */
    void onCommitted(AssignedPartition partition, int lookup, long offset, int leaderEpoch, long nowNs) {
        if (!awaits(partition, lookup, Stage.NEEDS_COMMITTED)) {
            return;
        }
        partition.lookupInFlight = false;
        if (offset < 0) {
            positions.beginWithoutOffset(partition, nowNs);
        } else {
            positions.set(partition, offset, leaderEpoch);
            sessions.place(partition, nowNs);
        }
    }

    void onOffset(AssignedPartition partition, int lookup, long offset, int leaderEpoch, long nowNs) {
        if (!awaits(partition, lookup, Stage.NEEDS_OFFSET)) {
            return;
        }
        partition.lookupInFlight = false;
        if (offset < 0) { // no record is that recent, so start at the end
            partition.reset = OffsetReset.latest();
            positions.unsettle(partition);
            return;
        }
        partition.failures = 0;
        positions.setValid(partition, offset, leaderEpoch);
        positions.onReset(partition);
        sessions.place(partition, nowNs);
    }

    /**
     * Validates a position against the leader's end offset for its epoch.
     *
     * @param endOffset negative if the leader does not know the epoch
     */
    void onEpochEnd(AssignedPartition partition, int lookup, int endEpoch, long endOffset, long nowNs) {
        if (!awaits(partition, lookup, Stage.NEEDS_VALIDATION)) {
            return;
        }
        partition.lookupInFlight = false;
        partition.failures = 0;
        if (endOffset >= partition.fetchOffset) {
            partition.stage = Stage.READY;
            received.offer(partition, false);
        } else if (partition.position < partition.fetchOffset) {
            // The prefetched data was truncated, or the response predates it. Rewind to the consumed position and
            // validate that.
            positions.move(partition, partition.position, partition.positionEpoch);
        } else {
            onTruncated(partition, endOffset, endEpoch, nowNs);
        }
        sessions.place(partition, nowNs);
    }

    private void onTruncated(AssignedPartition partition, long endOffset, int endEpoch, long nowNs) {
        if (settings.reset().kind() == OffsetReset.Kind.NONE) {
            Map<TopicPartition, Long> at = Map.of(partition.name, partition.position);
            positions.fail(
                    partition,
                    new OffsetOutOfRangeException("the log was truncated below the consumed position", at),
                    nowNs);
        } else if (endOffset < 0) {
            positions.beginByReset(partition, nowNs);
        } else {
            positions.moveToValid(partition, Math.min(endOffset, partition.position), endEpoch);
        }
    }

    /**
     * Schedules a retry of a failed lookup, and reports the error if it is not retriable. Returns whether the routing
     * table may be stale.
     */
    boolean onLookupFailed(AssignedPartition partition, int lookup, RuntimeException reason, long nowNs) {
        if (!awaits(partition, lookup)) {
            return false;
        }
        positions.unsettle(partition);
        boolean retriable = reason instanceof RetriableException;
        if (!retriable) {
            failures.put(partition, reason);
        }
        delays.delay(partition, nowNs);
        return retriable;
    }

    /** Schedules a retry of a lookup whose leader is unreachable. */
    void onUnreachable(AssignedPartition partition, int lookup, long nowNs) {
        if (awaits(partition, lookup)) {
            positions.unsettle(partition);
            delays.delay(partition, nowNs);
        }
    }
}
