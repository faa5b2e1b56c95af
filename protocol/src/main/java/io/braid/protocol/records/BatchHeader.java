package io.braid.protocol.records;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads and writes the fields of a record batch of format v2 in place.
 *
 * <pre>
 *  0 base offset        int64     17 CRC32C             uint32 (of all from 21 on)   43 producer id     int64
 *  8 batch length       int32     21 attributes         int16                        51 producer epoch  int16
 * 12 leader epoch       int32     23 last offset delta  int32                        53 base sequence   int32
 * 16 magic              int8      27 base timestamp     int64                        57 record count    int32
 *                                 35 max timestamp      int64                        61 records
 * </pre>
 *
 * <p>All methods take the absolute position of the batch, and neither use nor change the buffer's own position. They
 * require big-endian order and, unless stated otherwise, {@link #SIZE} readable bytes. Stateless.
 */
public final class BatchHeader {
    /** The size of the header, which precedes the records. */
    public static final int SIZE = 61;

    /** The size of the base offset and length fields, which {@link #batchLength} excludes. */
    public static final int LENGTH_PREFIX_SIZE = 12;

    /** The start of the region that the CRC covers. The broker can set earlier fields without updating the CRC. */
    public static final int CRC_COVERED_FROM = 21;

    public static final byte MAGIC = 2;

    public static final int COMPRESSION_MASK = 0x07;
    public static final int LOG_APPEND_TIME_FLAG = 0x08;
    public static final int TRANSACTIONAL_FLAG = 0x10;
    public static final int CONTROL_FLAG = 0x20;
    public static final int DELETE_HORIZON_FLAG = 0x40;

    private static final int BATCH_LENGTH = 8;
    private static final int LEADER_EPOCH = 12;
    private static final int MAGIC_AT = 16;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int BASE_TIMESTAMP = 27;
    private static final int MAX_TIMESTAMP = 35;
    private static final int PRODUCER_ID = 43;
    private static final int PRODUCER_EPOCH = 51;
    private static final int BASE_SEQUENCE = 53;
    private static final int COUNT = 57;

    private BatchHeader() {}

    public static long baseOffset(ByteBuffer buffer, int batch) {
        return buffer.getLong(batch);
    }

    /**
     * Returns the number of bytes after the length field. {@link #sizeInBytes} returns the size of the entire batch.
     */
    public static int batchLength(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + BATCH_LENGTH);
    }

    /**
     * Returns the size of the entire batch according to its length field. It is not validated, and overflows if the
     * field is corrupt.
     */
    public static int sizeInBytes(ByteBuffer buffer, int batch) {
        return LENGTH_PREFIX_SIZE + batchLength(buffer, batch);
    }

    public static int leaderEpoch(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + LEADER_EPOCH);
    }

    /** Returns the format version. Only 17 bytes must be readable, and formats 0 and 1 use the same position. */
    public static byte magic(ByteBuffer buffer, int batch) {
        return buffer.get(batch + MAGIC_AT);
    }

    public static int crc(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + CRC);
    }

    public static short attributes(ByteBuffer buffer, int batch) {
        return buffer.getShort(batch + ATTRIBUTES);
    }

    /** Returns the codec id: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. The values 5 to 7 are undefined. */
    public static int compression(ByteBuffer buffer, int batch) {
        return attributes(buffer, batch) & COMPRESSION_MASK;
    }

    public static boolean isLogAppendTime(ByteBuffer buffer, int batch) {
        return (attributes(buffer, batch) & LOG_APPEND_TIME_FLAG) != 0;
    }

    public static boolean isTransactional(ByteBuffer buffer, int batch) {
        return (attributes(buffer, batch) & TRANSACTIONAL_FLAG) != 0;
    }

    public static boolean isControl(ByteBuffer buffer, int batch) {
        return (attributes(buffer, batch) & CONTROL_FLAG) != 0;
    }

    public static int lastOffsetDelta(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + LAST_OFFSET_DELTA);
    }

    public static long lastOffset(ByteBuffer buffer, int batch) {
        return baseOffset(buffer, batch) + lastOffsetDelta(buffer, batch);
    }

    /** Returns milliseconds since the epoch, or -1. */
    public static long baseTimestamp(ByteBuffer buffer, int batch) {
        return buffer.getLong(batch + BASE_TIMESTAMP);
    }

    /** Returns milliseconds since the epoch, or -1. */
    public static long maxTimestamp(ByteBuffer buffer, int batch) {
        return buffer.getLong(batch + MAX_TIMESTAMP);
    }

    /** Returns the highest timestamp of the batch's records, or -1 if compaction has removed them all. */
    public static long newestTimestamp(ByteBuffer buffer, int batch) {
        return count(buffer, batch) == 0 ? -1 : maxTimestamp(buffer, batch);
    }

    /** Returns -1 for a non-idempotent producer. */
    public static long producerId(ByteBuffer buffer, int batch) {
        return buffer.getLong(batch + PRODUCER_ID);
    }

    public static short producerEpoch(ByteBuffer buffer, int batch) {
        return buffer.getShort(batch + PRODUCER_EPOCH);
    }

    /** Returns -1 for a non-idempotent producer. */
    public static int baseSequence(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + BASE_SEQUENCE);
    }

    /** Returns the sequence number of the last record. Sequence numbers wrap from 2^31-1 to 0. */
    public static int lastSequence(ByteBuffer buffer, int batch) {
        int base = baseSequence(buffer, batch);
        return base < 0 ? base : (base + lastOffsetDelta(buffer, batch)) & Integer.MAX_VALUE;
    }

    /** Returns the record count in the header, without validating it against the records. */
    public static int count(ByteBuffer buffer, int batch) {
        return buffer.getInt(batch + COUNT);
    }

    /** Sets the base offset, which the CRC does not cover. */
    public static void setBaseOffset(ByteBuffer buffer, int batch, long baseOffset) {
        buffer.putLong(batch, baseOffset);
    }

    /** Sets the leader epoch, which the CRC does not cover. */
    public static void setLeaderEpoch(ByteBuffer buffer, int batch, int leaderEpoch) {
        buffer.putInt(batch + LEADER_EPOCH, leaderEpoch);
    }

    /**
     * Sets the LogAppendTime attribute and the max timestamp, and updates the CRC without reading the records. An
     * invalid CRC stays invalid.
     */
    public static void setLogAppendTime(ByteBuffer buffer, int batch, long timestampMs) {
        set(buffer, batch, (short) (attributes(buffer, batch) | LOG_APPEND_TIME_FLAG), timestampMs);
    }

    /**
     * Sets the attributes and the max timestamp, and updates the CRC without reading the records. An invalid CRC stays
     * invalid.
     */
    public static void set(ByteBuffer buffer, int batch, short attributes, long maxTimestamp) {
        int before = crcOf(buffer, batch + CRC_COVERED_FROM, PRODUCER_ID - CRC_COVERED_FROM);
        buffer.putShort(batch + ATTRIBUTES, attributes);
        buffer.putLong(batch + MAX_TIMESTAMP, maxTimestamp);
        int after = crcOf(buffer, batch + CRC_COVERED_FROM, PRODUCER_ID - CRC_COVERED_FROM);
        int unchangedBytes = sizeInBytes(buffer, batch) - PRODUCER_ID;
        buffer.putInt(batch + CRC, crc(buffer, batch) ^ Crc32cShift.shift(before ^ after, unchangedBytes));
    }

    /** Sets the producer fields and the CRC. The entire batch must be in the buffer. */
    public static void setProducer(ByteBuffer buffer, int batch, long producerId, short epoch, int baseSequence) {
        buffer.putLong(batch + PRODUCER_ID, producerId);
        buffer.putShort(batch + PRODUCER_EPOCH, epoch);
        buffer.putInt(batch + BASE_SEQUENCE, baseSequence);
        buffer.putInt(batch + CRC, computeCrc(buffer, batch, sizeInBytes(buffer, batch)));
    }

    /**
     * Sets the fields that change when compaction removes records, and the CRC. The entire batch must be in the buffer.
     */
    public static void setRecords(
            ByteBuffer buffer, int batch, int addedFlags, long baseTimestamp, long maxTimestamp, int count) {
        buffer.putShort(batch + ATTRIBUTES, (short) (attributes(buffer, batch) | addedFlags));
        buffer.putLong(batch + BASE_TIMESTAMP, baseTimestamp);
        buffer.putLong(batch + MAX_TIMESTAMP, maxTimestamp);
        buffer.putInt(batch + COUNT, count);
        buffer.putInt(batch + CRC, computeCrc(buffer, batch, sizeInBytes(buffer, batch)));
    }

    /**
     * Updates the length, codec and CRC after the records have been recompressed. The entire batch must be in the
     * buffer.
     */
    public static void setCompression(ByteBuffer buffer, int batch, int codec, int sizeInBytes) {
        buffer.putInt(batch + BATCH_LENGTH, sizeInBytes - LENGTH_PREFIX_SIZE);
        buffer.putShort(batch + ATTRIBUTES, (short) ((attributes(buffer, batch) & ~COMPRESSION_MASK) | codec));
        buffer.putInt(batch + CRC, computeCrc(buffer, batch, sizeInBytes));
    }

    /** Updates the count, length, codec and CRC after the records have been replaced with an uncompressed subset. */
    public static void setUncompressed(ByteBuffer buffer, int batch, int count, int sizeInBytes) {
        buffer.putInt(batch + COUNT, count);
        setCompression(buffer, batch, 0, sizeInBytes);
    }

    /**
     * Writes the header of a batch that the broker creates: uncompressed, without a producer id, and with CreateTime
     * timestamps. The records must already be in the buffer.
     *
     * @param lastOffset the last offset of the batch, which need not have a record
     */
    public static void write(
            ByteBuffer buffer,
            int batch,
            int sizeInBytes,
            long baseOffset,
            int leaderEpoch,
            long lastOffset,
            long baseTimestamp,
            long maxTimestamp,
            int count) {
        int recordBytes = sizeInBytes - SIZE;
        int records = recordBytes == 0 ? 0 : crcOf(buffer, batch + SIZE, recordBytes);
        write(
                buffer,
                batch,
                sizeInBytes,
                baseOffset,
                leaderEpoch,
                lastOffset,
                baseTimestamp,
                maxTimestamp,
                count,
                records);
    }

    /**
     * Writes a header like the other overload, but takes the CRC32C of the records, which need not be in the buffer.
     * Pass 0 if there are none.
     */
    public static void write(
            ByteBuffer buffer,
            int batch,
            int sizeInBytes,
            long baseOffset,
            int leaderEpoch,
            long lastOffset,
            long baseTimestamp,
            long maxTimestamp,
            int count,
            int crcOfRecords) {
        buffer.putLong(batch, baseOffset);
        buffer.putInt(batch + BATCH_LENGTH, sizeInBytes - LENGTH_PREFIX_SIZE);
        buffer.putInt(batch + LEADER_EPOCH, leaderEpoch);
        buffer.put(batch + MAGIC_AT, MAGIC);
        buffer.putShort(batch + ATTRIBUTES, (short) 0);
        buffer.putInt(batch + LAST_OFFSET_DELTA, (int) (lastOffset - baseOffset));
        buffer.putLong(batch + BASE_TIMESTAMP, baseTimestamp);
        buffer.putLong(batch + MAX_TIMESTAMP, maxTimestamp);
        buffer.putLong(batch + PRODUCER_ID, -1);
        buffer.putShort(batch + PRODUCER_EPOCH, (short) -1);
        buffer.putInt(batch + BASE_SEQUENCE, -1);
        buffer.putInt(batch + COUNT, count);
        int header = crcOf(buffer, batch + CRC_COVERED_FROM, SIZE - CRC_COVERED_FROM);
        buffer.putInt(batch + CRC, joinCrcs(header, crcOfRecords, sizeInBytes - SIZE));
    }

    /**
     * Computes the CRC32C of the covered region. The entire batch must be in the buffer and have at least {@link #SIZE}
     * bytes.
     */
    public static int computeCrc(ByteBuffer buffer, int batch, int sizeInBytes) {
        return crcOf(buffer, batch + CRC_COVERED_FROM, sizeInBytes - CRC_COVERED_FROM);
    }

    /** Returns the CRC32C of two concatenated pieces, given the CRC of each and the length of the second. */
    public static int joinCrcs(int front, int behind, int bytesBehind) {
        return behind ^ Crc32cShift.shift(front, bytesBehind);
    }

    private static int crcOf(ByteBuffer buffer, int from, int length) {
        CRC32C crc = new CRC32C();
        if (buffer.hasArray()) {
            crc.update(buffer.array(), buffer.arrayOffset() + from, length);
        } else {
            crc.update(buffer.duplicate().limit(from + length).position(from));
        }
        return (int) crc.getValue();
    }

    /** Returns whether the stored CRC matches. All {@code sizeInBytes} bytes of the batch must be in the buffer. */
    public static boolean verifyCrc(ByteBuffer buffer, int batch, int sizeInBytes) {
        return computeCrc(buffer, batch, sizeInBytes) == crc(buffer, batch);
    }
}
