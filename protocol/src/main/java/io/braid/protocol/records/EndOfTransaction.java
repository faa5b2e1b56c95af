package io.braid.protocol.records;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Kafka's transaction marker: a control batch with one record, whose key indicates commit or abort. Stateless.
 *
 * <pre>
 * 61 record: length 16, attributes 0, deltas 0 and 0    66 version of the key    int16, 0
 * 65 length of the key, 4                               68 0 abort, 1 commit     int16
 * </pre>
 */
public final class EndOfTransaction {
    private static final int TIMESTAMP_DELTA = BatchHeader.SIZE + 2;
    private static final int TYPE = BatchHeader.SIZE + 7;
    private static final int KEY_BYTES = 4;
    private static final short COMMIT = 1;

    private EndOfTransaction() {}

    /**
     * Creates a marker whose base offset and leader epoch are 0; the caller can set them in place.
     *
     * @param coordinatorEpoch the epoch of the coordinator that ended the transaction
     */
    public static ByteBuffer of(
            long producerId, short producerEpoch, boolean commit, int coordinatorEpoch, long timestampMs) {
        ControlRecordType type = commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                        0L, timestampMs, 0, producerId, producerEpoch, new EndTransactionMarker(type, coordinatorEpoch))
                .buffer();
    }

    /** Returns whether a complete control batch has the layout that {@link #commits} requires. */
    public static boolean isMarker(ByteBuffer buffer, int batch) {
        int end = batch + BatchHeader.sizeInBytes(buffer, batch);
        int at = batch + TIMESTAMP_DELTA;
        while (at < end && buffer.get(at) < 0) {
            at++;
        }
        int type = at + TYPE - TIMESTAMP_DELTA;
        return BatchHeader.count(buffer, batch) == 1
                && BatchHeader.compression(buffer, batch) == 0
                && type + Short.BYTES <= end
                && buffer.get(batch + BatchHeader.SIZE) == 2 * (end - batch - BatchHeader.SIZE - 1)
                && buffer.get(at + 1) == 0
                && buffer.get(at + 2) == 2 * KEY_BYTES
                && (buffer.getShort(type) & ~COMMIT) == 0;
    }

    /** Returns whether a transaction marker, which must have its record, is a commit. */
    public static boolean commits(ByteBuffer buffer, int batch) {
        // The timestamp delta, a varint, takes more than one byte once compaction has set a delete horizon.
        int shift = 0;
        while (buffer.get(batch + TIMESTAMP_DELTA + shift) < 0) {
            shift++;
        }
        return buffer.getShort(batch + TYPE + shift) == COMMIT;
    }
}
