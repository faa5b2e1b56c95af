package io.braid.log.entry;

import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header that precedes each entry's payload. It is big-endian and 4-byte aligned in the segment file.
 *
 * <pre>
 *  0 CRC32C           uint32  covers the rest of the header, the tagged fields and the payload (first 21 bytes of a batch)
 *  4 format version   int8    1, 2 if the entry uses one LSN per offset, or 3 for a copied batch, which does too
 *  5 type             int8    {@link EntryType}
 *  6 tagged length    uint16  size of the tagged fields between header and payload
 *  8 LSN              int64   the next entry's LSN is greater by one, or by the number of offsets after a version 2 batch
 * 16 leader epoch     int32
 * 20 payload length   int32
 * 24 topic id         16 bytes, zero if the entry has no topic
 * 40 partition        int32
 * 44 log tag          int32   random per shard log, so that client data cannot be mistaken for an entry
 * 48 base offset      int64   the batch's base offset, the new offset of a log start entry, or a copy's note
 * 56 flushed segment  int32   \ the log was on disk up to this position when the entry was written;
 * 60 flushed position uint32  / recovery uses it to distinguish corruption from an unflushed tail
 * </pre>
 *
 * <p>The rest of a batch is covered by the batch's own CRC. Stateless.
 */
public final class EntryHeader {
    public static final int SIZE = 64;

    /**
     * The combined size of an entry header without tagged fields and a batch header. Reading this many bytes is enough
     * to compute the next LSN.
     */
    public static final int HEADERS_SIZE = SIZE + BatchHeader.SIZE;

    private static final byte VERSION = 1;
    /** The version in which a batch uses one LSN for each of its offsets. */
    private static final byte COUNTING_VERSION = 2;
    /** The version of a batch from another cluster. It has a note in place of the base offset, and no tagged fields. */
    private static final byte COPIED_VERSION = 3;

    /** Entries start at multiples of this value and are padded with zeros. */
    public static final int ALIGNMENT = 4;

    private static final int VERSION_AT = 4;
    private static final int TYPE = 5;
    private static final int TAGGED_LENGTH = 6;
    private static final int LSN = 8;
    private static final int LEADER_EPOCH = 16;
    private static final int PAYLOAD_LENGTH = 20;
    private static final int TOPIC_ID_MSB = 24;
    private static final int TOPIC_ID_LSB = 32;
    private static final int PARTITION = 40;
    private static final int LOG_TAG = 44;
    private static final int BASE_OFFSET = 48;
    private static final int FORCED = 56;

    private EntryHeader() {}

    /** Returns the padded size of an entry with this payload length and no tagged fields. */
    public static int entryBytes(int payloadLength) {
        return align(SIZE + payloadLength);
    }

    static int align(int length) {
        return (length + ALIGNMENT - 1) & -ALIGNMENT;
    }

    static long align(long position) {
        return (position + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /**
     * Returns the format version of an entry.
     *
     * @param counts whether the entry uses one LSN per offset
     */
    public static byte version(boolean counts, boolean copiedBatch) {
        return copiedBatch ? COPIED_VERSION : counts ? COUNTING_VERSION : VERSION;
    }

    /**
     * Writes the header of an entry without tagged fields at {@code at}, including the CRC over the header and
     * {@code payload}.
     *
     * @param version the result of {@link #version}
     */
    public static void write(
            ByteBuffer target,
            int at,
            EntryType type,
            byte version,
            long lsn,
            int leaderEpoch,
            long idMsb,
            long idLsb,
            int partition,
            int logTag,
            long baseOffset,
            long forced,
            ByteBuffer payload,
            CRC32C crc) {
        target.put(at + VERSION_AT, version);
        target.put(at + TYPE, type.code());
        target.putShort(at + TAGGED_LENGTH, (short) 0);
        target.putLong(at + LSN, lsn);
        target.putInt(at + LEADER_EPOCH, leaderEpoch);
        target.putInt(at + PAYLOAD_LENGTH, payload.remaining());
        target.putLong(at + TOPIC_ID_MSB, idMsb);
        target.putLong(at + TOPIC_ID_LSB, idLsb);
        target.putInt(at + PARTITION, partition);
        target.putInt(at + LOG_TAG, logTag);
        target.putLong(at + BASE_OFFSET, baseOffset);
        target.putLong(at + FORCED, forced);
        crc.reset();
        update(crc, target, at + VERSION_AT, SIZE - VERSION_AT);
        update(crc, payload, payload.position(), coveredPayload(type == EntryType.BATCH, payload.remaining()));
        target.putInt(at, (int) crc.getValue());
    }

    /**
     * Sets this log's tag and flushed position in an entry from another log, and recomputes the CRC. The buffer must
     * hold all bytes that the CRC covers.
     */
    public static void restamp(ByteBuffer target, int at, int logTag, long forced, CRC32C crc) {
        target.putInt(at + LOG_TAG, logTag);
        target.putLong(at + FORCED, forced);
        crc.reset();
        update(crc, target, at + VERSION_AT, crcCoverage(target, at) - VERSION_AT);
        target.putInt(at, (int) crc.getValue());
    }

    /** Returns whether an entry of this log could start at {@code at}. A cheap check that skips the CRC. */
    static boolean plausible(ByteBuffer buffer, int at, int logTag) {
        return buffer.getInt(at + LOG_TAG) == logTag && plausible(buffer, at);
    }

    /** Returns whether an entry of any log could start at {@code at}. A cheap check that skips the CRC. */
    public static boolean plausible(ByteBuffer buffer, int at) {
        byte version = buffer.get(at + VERSION_AT);
        boolean known = version == COPIED_VERSION
                ? isBatch(buffer, at) && taggedLength(buffer, at) == 0
                : version == VERSION || version == COUNTING_VERSION;
        return known
                && EntryType.isKnown(buffer.get(at + TYPE))
                && payloadLength(buffer, at) >= (isBatch(buffer, at) ? BatchHeader.SIZE : 0);
    }

    /** Returns whether the header's CRC is valid. The buffer must hold the covered part of the payload. */
    public static boolean verifyCrc(ByteBuffer buffer, int at, CRC32C crc) {
        crc.reset();
        update(crc, buffer, at + VERSION_AT, crcCoverage(buffer, at) - VERSION_AT);
        return buffer.getInt(at) == (int) crc.getValue();
    }

    /** Returns the number of bytes, from the start of the header, needed to verify its CRC. */
    public static int crcCoverage(ByteBuffer buffer, int at) {
        return SIZE + taggedLength(buffer, at) + coveredPayload(isBatch(buffer, at), payloadLength(buffer, at));
    }

    /** Returns whether the bytes are a valid entry that consists only of its header, as in a sorted segment. */
    public static boolean isIntactControl(ByteBuffer buffer, int at, CRC32C crc) {
        return plausible(buffer, at)
                && taggedLength(buffer, at) == 0
                && payloadLength(buffer, at) == 0
                && verifyCrc(buffer, at, crc);
    }

    /** Returns the type of a {@linkplain #plausible(ByteBuffer, int) plausible} entry. */
    public static EntryType type(ByteBuffer buffer, int at) {
        return EntryType.of(buffer.get(at + TYPE));
    }

    /** Returns whether the entry is a batch. Unlike {@link #type}, this accepts a corrupt header. */
    public static boolean isBatch(ByteBuffer buffer, int at) {
        return buffer.get(at + TYPE) == EntryType.BATCH.code();
    }

    public static boolean isTruncation(ByteBuffer buffer, int at) {
        return buffer.get(at + TYPE) == EntryType.TRUNCATION.code();
    }

    static int taggedLength(ByteBuffer buffer, int at) {
        return buffer.getShort(at + TAGGED_LENGTH) & 0xffff;
    }

    /** Returns the start position of the payload. */
    public static int payload(ByteBuffer buffer, int at) {
        return at + SIZE + taggedLength(buffer, at);
    }

    public static long lsn(ByteBuffer buffer, int at) {
        return buffer.getLong(at + LSN);
    }

    /** Returns whether the entry, if it is a batch, uses one LSN for each of its offsets. */
    public static boolean counts(ByteBuffer buffer, int at) {
        return buffer.get(at + VERSION_AT) >= COUNTING_VERSION;
    }

    /** Returns whether the entry is a batch that was copied from another cluster. */
    public static boolean isCopiedBatch(ByteBuffer buffer, int at) {
        return buffer.get(at + VERSION_AT) == COPIED_VERSION;
    }

    /** Returns the {@link io.braid.log.table.CopyNote} of a copied batch or of an {@link EntryType#COPY_NOTE}. */
    public static long copyNote(ByteBuffer buffer, int at) {
        return buffer.getLong(at + BASE_OFFSET);
    }

    /**
     * Returns the LSN of the following entry. For a batch, the buffer must also hold the batch header,
     * {@link #HEADERS_SIZE} bytes in total.
     */
    public static long nextLsn(ByteBuffer buffer, int at) {
        return isBatch(buffer, at)
                ? lsn(buffer, at) + lsns(counts(buffer, at), buffer, payload(buffer, at))
                : lsn(buffer, at) + lsns(type(buffer, at));
    }

    /** Returns the number of LSNs used by an entry that is not a batch. */
    static int lsns(EntryType type) {
        return type == EntryType.TRUNCATION ? 0 : 1;
    }

    /** Returns the number of LSNs used by a batch entry. */
    static long lsns(boolean counts, ByteBuffer buffer, int batch) {
        return counts ? Math.max(0, BatchHeader.lastOffsetDelta(buffer, batch)) + 1L : 1;
    }

    public static int leaderEpoch(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LEADER_EPOCH);
    }

    public static int payloadLength(ByteBuffer buffer, int at) {
        return buffer.getInt(at + PAYLOAD_LENGTH);
    }

    /** Returns the size of an entry without its padding. */
    static long length(ByteBuffer buffer, int at) {
        return (long) SIZE + taggedLength(buffer, at) + Integer.toUnsignedLong(payloadLength(buffer, at));
    }

    /** Returns the size of a valid entry with its padding. */
    public static int paddedLength(ByteBuffer buffer, int at) {
        return (int) align(length(buffer, at));
    }

    public static long topicIdMsb(ByteBuffer buffer, int at) {
        return buffer.getLong(at + TOPIC_ID_MSB);
    }

    public static long topicIdLsb(ByteBuffer buffer, int at) {
        return buffer.getLong(at + TOPIC_ID_LSB);
    }

    public static int partition(ByteBuffer buffer, int at) {
        return buffer.getInt(at + PARTITION);
    }

    public static PartitionKey key(ByteBuffer buffer, int at) {
        return new PartitionKey(topicIdMsb(buffer, at), topicIdLsb(buffer, at), partition(buffer, at));
    }

    /** Returns the tag of the log that the entry belongs to. */
    public static int logTag(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LOG_TAG);
    }

    /** Returns the entry's offset. For a copied batch, the buffer must also hold the batch header. */
    public static long baseOffset(ByteBuffer buffer, int at) {
        return isCopiedBatch(buffer, at) ? BatchHeader.baseOffset(buffer, at + SIZE) : buffer.getLong(at + BASE_OFFSET);
    }

    /** Returns the {@link LogPosition} below which the log had been flushed when the entry was written. */
    public static long forced(ByteBuffer buffer, int at) {
        return buffer.getLong(at + FORCED);
    }

    private static int coveredPayload(boolean isBatch, int payloadLength) {
        return isBatch ? BatchHeader.CRC_COVERED_FROM : payloadLength;
    }

    private static void update(CRC32C crc, ByteBuffer buffer, int from, int length) {
        int position = buffer.position();
        int limit = buffer.limit();
        buffer.limit(from + length).position(from);
        crc.update(buffer);
        buffer.limit(limit).position(position);
    }
}
