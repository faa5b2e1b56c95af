package io.braid.broker.share;

import java.util.List;

/**
 * The state of one queue. All counts are records unless their name says otherwise. Immutable.
 *
 * @param startOffset the lowest offset that may be unfinished
 * @param backlog the unfinished records, including those in flight, retrying or delayed; Kafka's lag
 * @param retrying the records that wait for their backoff or for another delivery
 * @param delayed the records that the queue has read, and that wait for the time in their header
 * @param oldestTimestampMs the timestamp of the oldest unfinished record that is not delayed, or -1
 * @param stuckKeys the number of keys whose first unfinished record has failed at least once
 * @param pendingDeadLetters the records that are not written to the dead-letter topic yet
 * @param deadLetters the dead-lettered records that a redrive would offer again
 * @param stuck up to ten of the stuck keys, those with the most waiting records first
 * @param problem a message for the operator, or ""
 */
public record QueueStatus(
        QueueId id,
        long startOffset,
        long backlog,
        long inFlight,
        long retrying,
        long delayed,
        long oldestTimestampMs,
        long stuckKeys,
        long pendingDeadLetters,
        long deadLetters,
        List<StuckKey> stuck,
        String problem) {
    public QueueStatus {
        stuck = List.copyOf(stuck);
    }

    /**
     * A key whose records wait for one that has failed.
     *
     * @param topic the source topic in a view, otherwise ""
     * @param key the start of the record's key, decoded as UTF-8; it is record data, so showing it requires READ
     * @param waiting the number of later records with this key
     * @param retryAtMs the end of the backoff, or 0
     * @param counted whether {@code waiting} is exact; otherwise it is a lower bound
     */
    public record StuckKey(
            String topic, String key, long offset, int deliveryCount, long waiting, long retryAtMs, boolean counted) {
        public StuckKey withWaiting(long records, boolean exact) {
            return new StuckKey(topic, key, offset, deliveryCount, records, retryAtMs, exact);
        }
    }

    public QueueStatus withStuck(List<StuckKey> keys) {
        return new QueueStatus(
                id,
                startOffset,
                backlog,
                inFlight,
                retrying,
                delayed,
                oldestTimestampMs,
                stuckKeys,
                pendingDeadLetters,
                deadLetters,
                keys,
                problem);
    }
}
