package io.braid.chaos.check;

import io.braid.perf.measure.Named;

/**
 * A kind of error in a history. The first constants are named after the anomalies of Jepsen's Kafka checker
 * (jepsen.tests.kafka and the analysis of Redpanda 21.10.1, jepsen.io).
 */
public enum Anomaly implements Named {
    /** An acknowledged or consumed value is missing, although the log was read past its offset or to the end. */
    LOST_WRITE,
    /** A value was acknowledged, but no reader reached its offset. */
    UNSEEN,
    /** A value appears at two offsets. */
    DUPLICATE,
    /** Two different values were observed at the same offset. */
    INCONSISTENT_OFFSETS,
    /** A value was read although its send definitely failed. */
    ABORTED_READ,
    /** A poll started at an offset that the previous poll had passed, without a new assignment or seek. */
    NONMONOTONIC_POLL,
    /** Offsets went backward within one poll. */
    INT_NONMONOTONIC_POLL,
    /** Existing values were skipped between two consecutive polls. */
    POLL_SKIP,
    /** Existing values were skipped within one poll. */
    INT_POLL_SKIP,
    /** Two sends of one producer appear in the log in reverse order. */
    NONMONOTONIC_SEND,
    /** A reader returned malformed bytes, or a value that was never sent to that partition. */
    FABRICATED,
    /** A group member started reading below its group's committed offset. */
    LOST_COMMIT,
    /** A group member started reading beyond the highest offset that its group had read, skipping values. */
    GROUP_SKIP,
    /** Only some of a transaction's partitions contain its record. */
    TORN_TRANSACTION,
    /** A record consumed by a consume-transform-produce transaction has no output record. */
    LOST_RESULT,
    /** A record consumed by a consume-transform-produce transaction has duplicate output records. */
    DOUBLED_RESULT,
    /** A reader received an out-of-range or log truncation error. */
    OUT_OF_RANGE,
    /** A node exited unexpectedly. */
    NODE_DIED,
    /** A node logged that an unexpected exception failed a request. */
    INTERNAL_ERROR,
    /** The cluster or a client did not recover in time after all faults were healed. */
    NOT_RECOVERED,
    /** A read_committed reader returned a record before the producer requested the commit. */
    UNCOMMITTED_READ,
    /**
     * A record was acknowledged while an earlier record from the same producer to the same partition was in flight, and
     * the earlier record was never stored.
     */
    SEND_GAP,
    /** The last value of a key in a compacted topic is one that a committed record or tombstone replaced. */
    STALE_KEY,
    /** A conditional append was not stored at its required offset, or two appends won the same offset. */
    IGNORED_CONDITION,
    /** The final read returned a record of a deleted topic. */
    DELETED_READ,
    /** A share group passed a record that no worker accepted and that has no dead letter. */
    UNFINISHED_RECORD,
    /** A queue still offered a record after it had confirmed that record's acknowledgment. */
    LOST_ACKNOWLEDGMENT,
    /** An ordered queue delivered a record before the previous record with that key was finished. */
    KEY_DISORDER,
    /** A queue delivered a record before the time in its delay header. */
    EARLY_DELIVERY,
    /** A record has several dead letters from one share group. */
    DOUBLED_DEAD_LETTER,
    /** A transaction of the destroyed cluster stayed open after a restore. */
    OPEN_TRANSACTION,
    /** A group's restored offset is beyond the end of the restored partition. */
    OFFSET_AHEAD
}
