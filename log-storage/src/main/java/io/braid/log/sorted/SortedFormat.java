package io.braid.log.sorted;

import io.braid.log.disk.Checksums;
import io.braid.log.index.SegmentInfo;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/**
 * The file format of a sorted segment, version 2: a header, 8-byte aligned sections, the segment's index as a row file,
 * and a footer. All numbers are big-endian. A batch section holds one partition. Its batches are contiguous, so any
 * sequence of them is a single file range.
 *
 * <pre>
 * file header, 64 bytes
 *  0 magic            int64   "BRAIDREW"
 *  8 format version   int16   2
 * 10 zero             int16
 * 12 log tag          int32
 * 16 first ordinal    int32   first replaced segment, or a compacted segment's own ordinal
 * 20 last ordinal     int32   inclusive
 * 24 first LSN        int64
 * 32 end LSN          int64   exclusive
 * 40 sealed ms        int64   sealing time of the newest input
 * 48 number           int32   unique within the log
 * 52 run              int32   first ordinal of a compacted segment's run, otherwise 0
 * 56 zero             4 bytes
 * 60 CRC32C           uint32  covers the preceding 60 bytes
 *
 * section: 64-byte header, data, table
 *  0 CRC32C           uint32  covers the rest of the header and the table
 *  4 type             int8    1 controls, 2 batches, 3 end of the sections, 4 group, 5 group with copies
 *  5 flags            int8    bit 0: a reader that does not know the type must reject the file
 *  6 zero             2 bytes
 *  8 topic id         16 bytes
 * 24 partition        int32
 * 28 count            int32   number of batches or entries; in the end section, number of preceding sections
 * 32 table length     int32   in rows
 * 36 log tag          int32
 * 40 data length      int64   in bytes
 * 48 previous segment int32   ordinal of the partition's previous segment, or -1
 * 52 zero             12 bytes
 *    data             batches in offset order, or the 64-byte headers of control entries in LSN order
 *    table            rows of (int64 LSN of the batch's entry, or -1 if unknown; uint32 CRC32C of the batch's first 21 bytes)
 *
 * footer, the last 64 bytes
 *  0 CRC32C           uint32  covers the rest of the footer
 *  4 format version   int16   2
 *  6 zero             int16
 *  8 index position   int64
 * 16 index length     int64
 * 24 log tag          int32
 * 28 zero             28 bytes
 * 56 magic            int64   "BRAIDREW"
 * </pre>
 *
 * <p>From {@code metadata.version} 10, group sections replace batch sections. A group holds all batches of consecutive
 * partitions. Its header has no topic id, partition or previous segment, and its table is a {@link GroupTable}, padded
 * to whole rows.
 *
 * <p>Release 83ae5b0 wrote version 1, in which the table precedes the data and may end with unused rows. That version
 * has a separate index file instead of an embedded index and footer. Stateless.
 *
 * <p>Batches are stored without gaps. Controls are entry headers for epoch starts, current log starts, faults of
 * copies, and topic deletions that affect older data. They are needed only to replay the log if all checkpoints are
 * lost. An entry of type 6 becomes controls of type 3 that share its LSN, at most 16,384 per merged input. A merge
 * that includes the log's oldest segment keeps at most 256 log starts per input, so that they do not accumulate there.
 * A replay without checkpoints then forgets the other offsets, as it does those of deleted segments.
 * {@code SortedFileTest} has a byte-level example. To extend the format, add a section type here or in the index.
 */
final class SortedFormat {
    /** "BRAIDREW". */
    static final long MAGIC = 0x4252414944524557L;

    static final short VERSION = 2;
    static final short FIRST_VERSION = 1;
    static final int HEADER_BYTES = 64;
    static final int FOOTER_BYTES = 64;
    static final int ALIGNMENT = 8;
    static final int ROW_BYTES = 12;
    static final int CONTROL_BYTES = 64;

    static final byte CONTROLS = 1;
    static final byte BATCHES = 2;
    static final byte END = 3;
    static final byte GROUP = 4;
    /** A group that may hold copied batches. Requires {@code metadata.version} 11. */
    static final byte GROUP_WITH_COPIES = 5;

    private static final int LOG_TAG = 12;
    private static final int HEADER_CRC = 60;
    private static final int REQUIRED = 1;

    /** A decoded file header. The end position is the file size. */
    record Header(short version, SegmentInfo info, int run) {}

    /** A decoded section header. */
    record Section(
            byte type, boolean required, PartitionKey key, int count, int rows, long dataBytes, int previousSegment) {
        boolean isKnown() {
            return type >= CONTROLS && type <= GROUP_WITH_COPIES;
        }

        boolean hasBatches() {
            return type == BATCHES || isGroup();
        }

        boolean isGroup() {
            return type == GROUP || type == GROUP_WITH_COPIES;
        }

        int tableBytes() {
            return rows * ROW_BYTES;
        }

        /** Returns the offset of the data from the start of the section. */
        long dataAt(short version) {
            return (long) HEADER_BYTES + (version == FIRST_VERSION ? tableBytes() : 0);
        }

        long tableAt(short version) {
            return HEADER_BYTES + (version == FIRST_VERSION ? 0 : dataBytes);
        }

        long bytes() {
            return (long) HEADER_BYTES + tableBytes() + dataBytes;
        }
    }

    private SortedFormat() {}

    static long align(long position) {
        return (position + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** Encodes a file header into a new buffer, between position and limit. */
    static ByteBuffer fileHeader(SegmentInfo info, int run, int logTag) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putLong(MAGIC)
                .putShort(VERSION)
                .putShort((short) 0)
                .putInt(logTag)
                .putInt(info.firstSegment())
                .putInt(info.lastSegment())
                .putLong(info.firstLsn())
                .putLong(info.endLsn())
                .putLong(info.sealedMs())
                .putInt(info.rewrite())
                .putInt(run)
                .putInt(0);
        return header.putInt(Checksums.of(header.duplicate().flip())).flip();
    }

    /** Returns the log tag in a file header, or empty if the header is corrupt. */
    static OptionalInt logTag(ByteBuffer header) {
        int tag = header.getInt(header.position() + LOG_TAG);
        return header(header, tag, 0) == null ? OptionalInt.empty() : OptionalInt.of(tag);
    }

    /**
     * Decodes a file header, or returns null if it is corrupt or belongs to another log. The header stores no end
     * position, so the caller supplies {@code endPosition}.
     */
    static Header header(ByteBuffer header, int logTag, long endPosition) {
        int at = header.position();
        short version = header.getShort(at + 8);
        boolean good = header.getLong(at) == MAGIC
                && version >= 1
                && version <= VERSION
                && header.getInt(at + LOG_TAG) == logTag
                && header.getInt(at + HEADER_CRC)
                        == Checksums.of(header.duplicate().limit(at + HEADER_CRC));
        if (!good) {
            return null;
        }
        SegmentInfo info = new SegmentInfo(
                header.getInt(at + 16),
                header.getInt(at + 20),
                header.getLong(at + 24),
                header.getLong(at + 32),
                endPosition,
                header.getLong(at + 40),
                header.getInt(at + 48));
        return new Header(version, info, header.getInt(at + 52));
    }

    /** Encodes a section header. The table is the remaining content of its buffer. */
    static ByteBuffer sectionHeader(Section section, ByteBuffer table, int logTag) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putInt(0)
                .put(section.type())
                .put((byte) (section.required() ? REQUIRED : 0))
                .putShort((short) 0)
                .putLong(section.key().idMsb())
                .putLong(section.key().idLsb())
                .putInt(section.key().partition())
                .putInt(section.count())
                .putInt(section.rows())
                .putInt(logTag)
                .putLong(section.dataBytes())
                .putInt(section.previousSegment())
                .clear();
        return header.putInt(0, crc(header, table));
    }

    /** Decodes a section header without verifying its CRC. Returns null if it is implausible. */
    static Section section(ByteBuffer header, int logTag) {
        int at = header.position();
        Section section = new Section(
                header.get(at + 4),
                (header.get(at + 5) & REQUIRED) != 0,
                new PartitionKey(header.getLong(at + 8), header.getLong(at + 16), header.getInt(at + 24)),
                header.getInt(at + 28),
                header.getInt(at + 32),
                header.getLong(at + 40),
                header.getInt(at + 48));
        boolean plausible = section.type() >= CONTROLS
                && header.getInt(at + 36) == logTag
                && section.count() >= 0
                && section.rows() >= 0
                && section.rows() <= Integer.MAX_VALUE / ROW_BYTES
                && section.dataBytes() >= 0
                && (section.type() != BATCHES || section.count() <= section.rows());
        return plausible ? section : null;
    }

    /** Returns whether the CRC of a section's header and table is valid. */
    static boolean isIntact(ByteBuffer header, ByteBuffer table) {
        return header.getInt(header.position()) == crc(header, table);
    }

    /** Returns the LSN of batch {@code i} from a section's table. */
    static long lsn(ByteBuffer table, int i) {
        return table.getLong(table.position() + i * ROW_BYTES);
    }

    /** Verifies a batch's first bytes, which its own CRC does not cover. */
    static boolean isStart(ByteBuffer table, int i, ByteBuffer batch, int at) {
        return table.getInt(table.position() + i * ROW_BYTES + Long.BYTES) == startCrc(batch, at);
    }

    static int startCrc(ByteBuffer batch, int at) {
        return Checksums.of(
                batch.duplicate().limit(at + BatchHeader.CRC_COVERED_FROM).position(at));
    }

    static ByteBuffer footer(long indexPosition, long indexBytes, int logTag) {
        ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES)
                .putInt(0)
                .putShort(VERSION)
                .putShort((short) 0)
                .putLong(indexPosition)
                .putLong(indexBytes)
                .putInt(logTag)
                .putLong(FOOTER_BYTES - Long.BYTES, MAGIC)
                .clear();
        return footer.putInt(0, Checksums.of(footer.duplicate().position(Integer.BYTES)));
    }

    /** Returns the position and length of the index, or null if the footer is corrupt or absent. */
    static long[] index(ByteBuffer footer) {
        boolean good = footer.getLong(FOOTER_BYTES - Long.BYTES) == MAGIC
                && footer.getShort(4) == VERSION
                && footer.getInt(0) == Checksums.of(footer.duplicate().position(Integer.BYTES));
        return good ? new long[] {footer.getLong(8), footer.getLong(16)} : null;
    }

    private static int crc(ByteBuffer sectionHeader, ByteBuffer table) {
        CRC32C crc = new CRC32C();
        int at = sectionHeader.position();
        crc.update(sectionHeader.duplicate().limit(at + HEADER_BYTES).position(at + Integer.BYTES));
        crc.update(table.duplicate());
        return (int) crc.getValue();
    }
}
