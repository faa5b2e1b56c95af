package io.braid.client.producer;

import org.apache.kafka.common.Uuid;

/**
 * A partition with unacknowledged records. Guarded by the producer's lock.
 *
 * <p>A batch is first open, then queued, then in flight. After a retriable error it waits in the retry list until the
 * partition has no more batches in flight. The retries then move to the front of the queue in sequence order, and
 * sending resumes. A batch is therefore never sent ahead of an earlier one.
 */
final class PartitionState {
    /** Brokers detect duplicates among a producer's last five batches. */
    static final int MAX_IN_FLIGHT = 5;

    final TopicState topic;
    final int partition;
    Lane lane;
    Lane sentTo; // the lane of the in-flight batches, or null
    Batch open; // null if no batch is open
    private Batch head; // queue of closed batches, or null
    private Batch tail;
    Batch retries; // ordered by sequence, or null
    int inFlight;
    boolean conditionInFlight; // a conditional batch is in flight
    ProducerIdentity identity = ProducerIdentity.NONE;
    private Uuid topicId; // the incarnation of the topic to which the sequence numbers belong
    int nextSequence;
    int lastAcknowledged = -1; // the highest acknowledged sequence number of this identity, or -1
    boolean listed; // in the lane's ready list or among the delayed partitions
    long notBeforeNs;
    boolean delayed;
    int failures; // consecutive failed attempts, for the backoff
    long drainedBy; // the last drain that took a batch from this partition

    PartitionState(TopicState topic, int partition, Lane lane) {
        this.topic = topic;
        this.partition = partition;
        this.lane = lane;
        this.topicId = topic.route().id();
    }

    /**
     * Records the topic's current id. Returns whether the topic was re-created and the queued batches can get new sequence
     * numbers, because none of them may have been appended. No batch may be in flight.
     */
    boolean detectRecreation() {
        Uuid before = topicId;
        topicId = topic.route().id();
        boolean restart = !before.equals(topicId);
        for (Batch b = head; restart && b != null; b = b.next) {
            restart = !b.inDoubt;
        }
        return restart;
    }

    long key() {
        return key(topic.index, partition);
    }

    static long key(int topicIndex, int partition) {
        return (long) topicIndex << 32 | partition;
    }

    Batch head() {
        return head;
    }

    boolean hasQueued() {
        return head != null;
    }

    boolean idle() {
        return open == null && head == null && retries == null && inFlight == 0;
    }

    /**
     * Returns whether sending must wait for the responses to in-flight batches. A broker accepts any first sequence
     * number from an unknown producer, so the second batch must wait until the first is acknowledged. A batch must also
     * wait for a preceding conditional batch, because it reuses that batch's sequence number if the condition fails.
     */
    boolean blocked() {
        return retries != null
                || inFlight >= MAX_IN_FLIGHT
                || conditionInFlight
                || (inFlight > 0 && (sentTo != lane || lastAcknowledged < 0));
    }

    void enqueue(Batch batch) {
        batch.next = null;
        if (head == null) {
            head = batch;
        } else {
            tail.next = batch;
        }
        tail = batch;
    }

    Batch dequeue() {
        Batch first = head;
        head = first.next;
        first.next = null;
        if (head == null) {
            tail = null;
        }
        return first;
    }

    /** Removes a batch from the queue or the retry list. */
    void remove(Batch batch) {
        head = without(head, batch);
        retries = without(retries, batch);
        tail = tail == batch ? last(head) : tail;
        batch.next = null;
    }

    /** Unlinks a batch from a list if it is there, and returns the list's first batch. */
    private static Batch without(Batch first, Batch removed) {
        for (Batch b = first; b != null && b != removed; b = b.next) {
            if (b.next == removed) {
                b.next = removed.next;
                return first;
            }
        }
        return first == removed ? removed.next : first;
    }

    private static Batch last(Batch first) {
        Batch last = first;
        while (last != null && last.next != null) {
            last = last.next;
        }
        return last;
    }

    /** Inserts a batch into the retry list in sequence order. */
    void retry(Batch batch) {
        Batch before = null;
        Batch at = retries;
        while (at != null && Sequences.before(at.sequence, batch.sequence)) {
            before = at;
            at = at.next;
        }
        batch.next = at;
        if (before == null) {
            retries = batch;
        } else {
            before.next = batch;
        }
    }

    /** Moves the retry list to the front of the queue. */
    void requeueRetries() {
        if (retries == null) {
            return;
        }
        Batch last = last(retries);
        last.next = head;
        tail = head == null ? last : tail;
        head = retries;
        retries = null;
    }
}
