package io.braid.client.consumer;

/** One attempt to process a record of a share group. Thread-safe, and valid until the handler returns. */
public final class Delivery<K, V> {
    private final ConsumerRecord<K, V> record;
    private final RecordLock lock;
    private ShareOutcome chosen; // null until the handler chooses
    private boolean ended;

    Delivery(ConsumerRecord<K, V> record, RecordLock lock) {
        this.record = record;
        this.lock = lock;
    }

    public ConsumerRecord<K, V> record() {
        return record;
    }

    /** Returns the number of this attempt, starting at 1. A leader change can repeat a number. */
    public int deliveryCount() {
        return lock.deliveryCount;
    }

    /** Returns whether the consumer has learned that the lock is lost, so that another worker may have the record. */
    public boolean lockLost() {
        return lock.lost;
    }

    /**
     * Requests another attempt, after the group's backoff. Takes effect when the handler ends.
     *
     * @throws IllegalStateException if the handler has already ended
     */
    public void release() {
        choose(ShareOutcome.RELEASE);
    }

    /**
     * Sends the record to the group's dead-letter topic, or discards it if there is none. Takes effect when the handler
     * ends.
     *
     * @throws IllegalStateException if the handler has already ended
     */
    public void reject() {
        choose(ShareOutcome.REJECT);
    }

    private synchronized void choose(ShareOutcome outcome) {
        if (ended) {
            throw new IllegalStateException(
                    "the record is already acknowledged; release or reject it before the handler returns");
        }
        chosen = outcome;
    }

    synchronized ShareOutcome end(ShareOutcome byDefault) {
        ended = true;
        return chosen == null ? byDefault : chosen;
    }
}
