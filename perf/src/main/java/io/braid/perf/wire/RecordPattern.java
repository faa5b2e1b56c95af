package io.braid.perf.wire;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds and verifies single-record batches by patching a template. Owned by one thread.
 *
 * <p>A value consists of the int32 partition, the int64 offset, a hash of both, and fixed random bytes.
 */
public final class RecordPattern {
    /** The smallest value that can identify its record. */
    public static final int MIN_VALUE_BYTES = 16;

    private static final int CRC = 17;
    private static final int CRC_FROM = 21;
    private static final int BASE_TIMESTAMP = 27;
    private static final int MAX_TIMESTAMP = 35;
    private static final int PRODUCER_ID = 43;
    private static final int PRODUCER_EPOCH = 51;
    private static final int BASE_SEQUENCE = 53;

    private final byte[] template;
    private final int valueAt;
    public final int valueBytes;
    private final CRC32C crc = new CRC32C();

    /** @param key the key of every record, or null */
    public RecordPattern(int recordBytes, byte[] key) {
        if (recordBytes < MIN_VALUE_BYTES) {
            throw new IllegalArgumentException("records must have at least " + MIN_VALUE_BYTES + " bytes");
        }
        byte[] value = new byte[recordBytes];
        new SplittableRandom(1).nextBytes(value);
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), key, value))
                .buffer();
        template = new byte[batch.remaining()];
        batch.get(template);
        valueBytes = recordBytes;
        valueAt = template.length - 1 - recordBytes; // The value is followed by a header count of 0.
    }

    public int batchBytes() {
        return template.length;
    }

    /** Sets the timestamp of all later batches. */
    public void timestamp(long timestampMs) {
        ByteBuffer.wrap(template).putLong(BASE_TIMESTAMP, timestampMs).putLong(MAX_TIMESTAMP, timestampMs);
    }

    /**
     * Writes a batch at the buffer's position, and returns it.
     *
     * @param producerId the producer id, or -1 for a non-idempotent batch
     */
    public MemoryRecords put(ByteBuffer target, int partition, long offset, long producerId, int sequence) {
        int start = target.position();
        target.put(template);
        target.putLong(start + PRODUCER_ID, producerId);
        target.putShort(start + PRODUCER_EPOCH, (short) (producerId < 0 ? -1 : 0));
        target.putInt(start + BASE_SEQUENCE, producerId < 0 ? -1 : sequence);
        target.putInt(start + valueAt, partition);
        target.putLong(start + valueAt + 4, offset);
        target.putInt(start + valueAt + 12, mix(partition, offset));
        target.putInt(start + CRC, crcOf(target, start));
        return MemoryRecords.readableRecords(target.slice(start, template.length));
    }

    /** Returns the partition that a value names. */
    public static int partitionOf(ByteBuffer value) {
        return value.getInt(value.position());
    }

    /** Returns whether the value is the one that {@link #put} writes for the partition and offset. */
    public boolean matches(ByteBuffer value, int partition, long offset) {
        int at = value.position();
        int rest = valueBytes - MIN_VALUE_BYTES;
        return value.remaining() == valueBytes
                && value.getInt(at) == partition
                && value.getLong(at + 4) == offset
                && value.getInt(at + 12) == mix(partition, offset)
                && value.slice(at + MIN_VALUE_BYTES, rest)
                        .equals(ByteBuffer.wrap(template, valueAt + MIN_VALUE_BYTES, rest));
    }

    private static int mix(int partition, long offset) {
        return (int) ((partition * 0x9E3779B97F4A7C15L + offset) >>> 17);
    }

    private int crcOf(ByteBuffer buffer, int start) {
        crc.reset();
        crc.update(buffer.duplicate().limit(start + template.length).position(start + CRC_FROM));
        return (int) crc.getValue();
    }
}
