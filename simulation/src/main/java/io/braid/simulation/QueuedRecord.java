package io.braid.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.message.ShareExtensions;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** A committed record that the share group reads, and the events that {@link QueueOracle} has observed for it. */
final class QueuedRecord {
    final LogEntry batch;
    final Record stored;
    /** The copy of the partition to which the record was written. */
    final Partition copy;
    /** The previous record that the group's ordering puts before this one, or null. */
    QueuedRecord predecessor;
    /** Whether a compacted topic has a later record with the same key. */
    boolean superseded;
    /** Whether the record is certainly at or after its queue's start offset. */
    boolean required;

    /** The accepts that reached a leader and may have succeeded. */
    int accepts;
    /** The first confirmed accept or reject, or null. */
    QueueOracle.Call confirmed;
    /** The last confirmed release, or null. */
    QueueOracle.Call released;
    /** The first delivery of a later record with the same key, or null. */
    QueueOracle.Call passed;
    /** Whether no worker had accepted the record by then, which is correct only if it becomes a dead letter. */
    boolean mustFail;

    int deadLetters;
    /** The number of dead letters that a redrive may have covered. */
    int redrives;
    /** The number of redrives that a delivery or another dead letter has followed. */
    int returns;

    QueuedRecord(LogEntry batch, Record stored, Partition copy) {
        this.copy = copy;
        this.batch = batch;
        this.stored = stored;
    }

    /** Returns the time in the delay header, 0 without a header, or the maximum for a malformed header. */
    long dueMs() {
        if (stored.headers().length == 0) {
            return 0;
        }
        Header header = stored.headers()[0];
        String value = new String(header.value(), UTF_8);
        if (value.equals(QueueWorkload.MALFORMED_DELAY)) {
            return Long.MAX_VALUE;
        }
        return Long.parseLong(value) + (header.key().equals(ShareExtensions.DELIVER_AFTER) ? stored.timestamp() : 0);
    }

    @Override
    public String toString() {
        return "offset " + stored.offset() + " of " + batch;
    }
}
