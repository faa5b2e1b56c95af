package io.braid.protocol.records;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The control batch by which a transaction ends in a partition, as Kafka has it: one record, whose key says whether it is a commit. Stateless.
 *
 * <pre>
 * 61 record: length 16, attributes 0, deltas 0 and 0    66 version of the key    int16, 0
 * 65 length of the key, 4                               68 0 abort, 1 commit     int16
 * </pre>
 */
public final class EndOfTransaction {
    private static final int TIMESTAMP_DELTA = BatchHeader.SIZE + 2;
    private static final int TYPE = BatchHeader.SIZE + 7;
    private static final short COMMIT = 1;

    private EndOfTransaction() {}

    /**
     * Makes a batch with base offset and leader epoch 0, which may be set in place.
     *
     * @param coordinatorEpoch of the coordinator that decided it
     */
    public static ByteBuffer of(
            long producerId, short producerEpoch, boolean commit, int coordinatorEpoch, long timestampMs) {
        ControlRecordType type = commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                        0L, timestampMs, 0, producerId, producerEpoch, new EndTransactionMarker(type, coordinatorEpoch))
                .buffer();
    }

    /** Whether a control batch of a transaction commits it. */
    public static boolean commits(ByteBuffer buffer, int batch) {
        // The timestamp delta, a varint, takes more than one byte once compaction has set a delete horizon.
        int shift = 0;
        while (buffer.get(batch + TIMESTAMP_DELTA + shift) < 0) {
            shift++;
        }
        return buffer.getShort(batch + TYPE + shift) == COMMIT;
    }
}
