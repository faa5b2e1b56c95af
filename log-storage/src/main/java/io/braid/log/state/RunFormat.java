package io.braid.log.state;

import java.util.zip.CRC32C;

/**
 * The layout of a run.
 *
 * <pre>
 * run         group*, directory, footer
 * group       up to 64 blocks, index
 * block       entry*, CRC                   at most 2 KiB, unless it has a single larger entry
 * entry       varint (value length + 1) &lt;&lt; 2 | numbers shared with the previous key; length -1 deletes the key
 *             varint difference in the first number that is not shared; the remaining numbers as varints; value
 * index       number of blocks; for each its last key and end position; Bloom filter; CRC      all int64 but the CRC
 * directory   for each group its last key and the start and end position of its index; CRC
 * footer      "BRAIDRUN", version int16 = 1, flags int16 (1: deletes prefixes), directory position int64,
 *             number of entries int64, number of entries that its prefix deletions hide int64, CRC
 * </pre>
 *
 * <p>The first entry of a block follows the key (0, 0, 0, 0). A CRC is the CRC32C of the preceding part, XORed with
 * both halves of the run's id plus the part's position. This class and {@code StateKey.hash} define the filter.
 * Deleting the key (a, b, 0, 0) deletes all keys that start with a and b from older runs.
 */
final class RunFormat {
    /** "BRAIDRUN". */
    static final long MAGIC = 0x425241494452554EL;

    static final short VERSION = 1;
    static final int CRC_BYTES = 4;

    /** A block ends before the entry that would make it larger. A lookup reads and decodes one block. */
    static final int BLOCK_BYTES = 2048;

    static final int BLOCKS_PER_GROUP = 64;

    /** The longs that describe a block: its last key and its end position. */
    static final int BLOCK_LONGS = StateKey.PARTS + 1;

    /** The longs that describe a group: its last key, and the start and end position of its index. */
    static final int GROUP_LONGS = StateKey.PARTS + 2;

    /** The size of the footer, including its CRC. */
    static final int FOOTER_BYTES = 40;

    static final short HAS_DELETED_PREFIXES = 1;

    /** With five bits set per key, a filter passes about 1% of the absent keys. */
    private static final int FILTER_BITS_PER_KEY = 12;

    private RunFormat() {}

    /** Computes a CRC that also covers the run's id and the position, so that misplaced bytes fail the check. */
    static int crc(long id, long position, byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue() ^ Long.hashCode(id + position);
    }

    /** Returns the length of a Bloom filter in which each key uses one long. */
    static int filterLongs(int keys) {
        return keys * FILTER_BITS_PER_KEY / Long.SIZE + 1;
    }

    static int filterIndex(long hash, int longs) {
        return (int) (((hash >>> 32) * longs) >>> 32);
    }

    static long filterBits(long hash) {
        long bits = 0;
        for (int shift = 0; shift < 30; shift += 6) {
            bits |= 1L << ((hash >>> shift) & 63);
        }
        return bits;
    }
}
