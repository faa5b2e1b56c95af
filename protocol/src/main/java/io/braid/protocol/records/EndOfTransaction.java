package io.braid.protocol.records;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Kafka's transaction marker: a control batch with one record, whose key indicates commit or abort. Stateless.
 *
 * <pre>
 * 61 record: length 16, attributes 0, deltas 0 and 0    66 version of the key    int16, 0
 * 65 length of the key, 4                               68 0 abort, 1 commit     int16
 * </pre>
 */
public final class EndOfTransaction {
    /** The distance from the offset delta to the type. */
    private static final int TYPE = 4;

    private static final int MAX_LENGTH_BYTES = 2;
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
        int first = batch + BatchHeader.SIZE;
        int attributes = afterVarint(buffer, first, end);
        int at = afterVarint(buffer, attributes + 1, end);
        return BatchHeader.count(buffer, batch) == 1
                && BatchHeader.compression(buffer, batch) == 0
                && at + TYPE + Short.BYTES <= end
                && attributes - first <= MAX_LENGTH_BYTES
                && ByteUtils.readVarint(buffer.slice(first, attributes - first)) == end - attributes
                && buffer.get(at) == 0
                && buffer.get(at + 1) == 2 * KEY_BYTES
                && (buffer.getShort(at + TYPE) & ~COMMIT) == 0;
    }

    /** Returns whether a transaction marker, which must have its record, is a commit. */
    public static boolean commits(ByteBuffer buffer, int batch) {
        // A stream's change can lengthen the record's length, and a delete horizon lengthens the timestamp delta.
        int attributes = afterVarint(buffer, batch + BatchHeader.SIZE, buffer.limit());
        return buffer.getShort(afterVarint(buffer, attributes + 1, buffer.limit()) + TYPE) == COMMIT;
    }

    private static int afterVarint(ByteBuffer buffer, int start, int end) {
        int at = start;
        while (at < end && buffer.get(at) < 0) {
            at++;
        }
        return at + 1;
    }
}
