package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Builds valid record batches. Every record has the same size, with a one-byte key and an int value. */
final class SimBatches {
    private static final int KEYS = 5;
    private static final int RECORD_BYTES = 12;
    private static final int DELTA_AT = 3;
    private static final int KEY_AT = 5;
    private static final int VALUE_AT = 7;

    private SimBatches() {}

    /** Builds a batch in which each record's value is its sequence number. */
    static ByteBuffer build(long producerId, int firstSequence, int count, long timestampMs) {
        return build(producerId, (short) 0, firstSequence, count, timestampMs, (short) 0, firstSequence);
    }

    /** Builds a transactional batch in which each record's value is the number of the transaction. */
    static ByteBuffer build(
            long producerId, short epoch, int firstSequence, int count, long timestampMs, int transaction) {
        return build(
                producerId,
                epoch,
                firstSequence,
                count,
                timestampMs,
                (short) BatchHeader.TRANSACTIONAL_FLAG,
                transaction);
    }

    /** Builds a producer's first batch, with one record. */
    static ByteBuffer single(long producerId, long timestampMs, int value) {
        return build(producerId, (short) 0, 0, 1, timestampMs, (short) 0, value);
    }

    static int firstValue(ByteBuffer batch) {
        return value(batch, 0);
    }

    static int value(ByteBuffer batch, int record) {
        return batch.getInt(BatchHeader.SIZE + record * RECORD_BYTES + VALUE_AT);
    }

    static byte key(ByteBuffer batch, int record) {
        return batch.get(BatchHeader.SIZE + record * RECORD_BYTES + KEY_AT);
    }

    /** Returns the offset of a record, which compaction may have moved to another index. */
    static long offset(ByteBuffer batch, int record) {
        return BatchHeader.baseOffset(batch, 0) + batch.get(BatchHeader.SIZE + record * RECORD_BYTES + DELTA_AT) / 2;
    }

    /** Returns the value at an offset, unless compaction has removed the record. */
    static OptionalInt valueAt(ByteBuffer batch, long offset) {
        return IntStream.range(0, BatchHeader.count(batch, 0))
                .filter(record -> offset(batch, record) == offset)
                .map(record -> value(batch, record))
                .findFirst();
    }

    /** Returns a batch with the same range of offsets, and only the records at some indexes. */
    static ByteBuffer keep(ByteBuffer batch, IntPredicate records) {
        ByteBuffer left = ByteBuffer.allocate(batch.remaining()).put(batch.slice(0, BatchHeader.SIZE));
        int count = 0;
        for (int i = 0; i < BatchHeader.count(batch, 0); i++) {
            if (records.test(i)) {
                left.put(batch.slice(BatchHeader.SIZE + i * RECORD_BYTES, RECORD_BYTES));
                count++;
            }
        }
        int size = left.flip().limit();
        left.putInt(Long.BYTES, size - BatchHeader.LENGTH_PREFIX_SIZE).putInt(BatchHeader.SIZE - Integer.BYTES, count);
        return left.putInt(BatchHeader.CRC_COVERED_FROM - Integer.BYTES, BatchHeader.computeCrc(left, 0, size));
    }

    private static ByteBuffer build(
            long producerId, short epoch, int firstSequence, int count, long timestampMs, short attributes, int value) {
        int size = BatchHeader.SIZE + RECORD_BYTES * count;
        ByteBuffer batch = ByteBuffer.allocate(size);
        batch.putLong(0);
        batch.putInt(size - BatchHeader.LENGTH_PREFIX_SIZE);
        batch.putInt(-1);
        batch.put(BatchHeader.MAGIC);
        batch.putInt(0);
        batch.putShort(attributes);
        batch.putInt(count - 1);
        batch.putLong(timestampMs);
        batch.putLong(timestampMs);
        batch.putLong(producerId);
        batch.putShort(epoch);
        batch.putInt(firstSequence);
        batch.putInt(count);
        for (int i = 0; i < count; i++) {
            // Length, attributes, timestamp delta, offset delta and key length; all but the attributes are zigzag
            // varints.
            batch.put(new byte[] {2 * (RECORD_BYTES - 1), 0, 0, (byte) (2 * i), 2});
            batch.put((byte) ((producerId + value + i) % KEYS));
            batch.put((byte) (2 * Integer.BYTES)).putInt(attributes == 0 ? value + i : value);
            batch.put((byte) 0); // No headers.
        }
        batch.flip();
        batch.putInt(BatchHeader.CRC_COVERED_FROM - Integer.BYTES, BatchHeader.computeCrc(batch, 0, size));
        return batch;
    }

    /** Copies a batch, because the receiving broker modifies it. */
    static ByteBuffer copy(ByteBuffer batch) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
        copy.put(0, batch, batch.position(), batch.remaining());
        return copy;
    }
}
