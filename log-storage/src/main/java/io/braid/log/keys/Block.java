package io.braid.log.keys;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import io.braid.log.state.CachedIndex;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Consecutive entries of a {@link KeyRun}, ordered by name, partition and offset. A <em>series</em> is the entries that share a
 * name and a partition. Immutable.
 *
 * <pre>
 * block    the entries, or one zstd frame with them; number of entries uint16; their size int32, or 0 if uncompressed
 * entry    length of the copy &lt;&lt; 2 | 2 if it starts a name | 1 if it starts a series                 all varints
 *          the length and the bytes of a new name
 *          the partition and the offset of a new series, or else the difference from the previous offset
 *          the {@link RecordCopy} or {@link KeyReference}, unless its length is 0
 * </pre>
 */
final class Block extends CachedIndex {
    /** A block ends with the entry that brings it to this size. */
    static final int TARGET_BYTES = 2048;

    private static final int TRAILER_BYTES = Short.BYTES + Integer.BYTES;
    /** The heap of the objects, including the entry in the cache. */
    private static final int OBJECT_BYTES = 200;

    private static final int NEW_SERIES = 1;
    private static final int NEW_NAME = 2;
    private static final int FLAG_BITS = 2;

    // The columns of a row.
    private static final int NAME_AT = 0;
    private static final int NAME_END = 1;
    private static final int PARTITION = 2;
    private static final int COPY_AT = 3;
    private static final int COPY_BYTES = 4;
    private static final int COLUMNS = 5;

    /** Idle contexts. Creating one takes longer than decompressing a block. */
    private static final Queue<ZstdDecompressCtx> DECOMPRESSORS = new ConcurrentLinkedQueue<>();

    final byte[] bytes;
    final int size;
    private final int[] rows;
    private final long[] offsets;

    /** Decodes a verified block, and may keep its array. */
    Block(byte[] stored, int length) {
        ByteBuffer trailer = ByteBuffer.wrap(stored, length - TRAILER_BYTES, TRAILER_BYTES);
        size = trailer.getChar();
        int plainBytes = trailer.getInt();
        bytes = plainBytes == 0 ? stored : decompress(stored, length - TRAILER_BYTES, plainBytes);
        rows = new int[size * COLUMNS];
        offsets = new long[size];
        Bytes in = new Bytes(bytes, 0);
        int nameAt = 0;
        int nameEnd = 0;
        int partition = 0;
        long offset = 0;
        for (int row = 0, at = 0; row < size; row++, at += COLUMNS) {
            int head = (int) in.get();
            if ((head & NEW_NAME) != 0) {
                int nameBytes = (int) in.get();
                nameAt = in.position;
                nameEnd = nameAt + nameBytes;
                in.position = nameEnd;
            }
            if ((head & NEW_SERIES) != 0) {
                partition = (int) in.get();
                offset = 0;
            }
            offset += in.get();
            offsets[row] = offset;
            rows[at + NAME_AT] = nameAt;
            rows[at + NAME_END] = nameEnd;
            rows[at + PARTITION] = partition;
            rows[at + COPY_AT] = in.position;
            rows[at + COPY_BYTES] = head >>> FLAG_BITS;
            in.position += head >>> FLAG_BITS;
        }
    }

    private static byte[] decompress(byte[] stored, int length, int plainBytes) {
        ZstdDecompressCtx context = Objects.requireNonNullElseGet(DECOMPRESSORS.poll(), ZstdDecompressCtx::new);
        try {
            byte[] plain = new byte[plainBytes];
            context.decompressByteArray(plain, 0, plainBytes, stored, 0, length);
            return plain;
        } finally {
            DECOMPRESSORS.add(context);
        }
    }

    @Override
    public long heapBytes() {
        return OBJECT_BYTES + bytes.length + (long) size * (COLUMNS * Integer.BYTES + Long.BYTES);
    }

    int nameAt(int row) {
        return rows[row * COLUMNS + NAME_AT];
    }

    int nameEnd(int row) {
        return rows[row * COLUMNS + NAME_END];
    }

    int partition(int row) {
        return rows[row * COLUMNS + PARTITION];
    }

    long offset(int row) {
        return offsets[row];
    }

    int copyAt(int row) {
        return rows[row * COLUMNS + COPY_AT];
    }

    int copyBytes(int row) {
        return rows[row * COLUMNS + COPY_BYTES];
    }

    /** Returns null if only the log has the record. */
    RecordCopy copy(int row, boolean knowsSuccessors) {
        return copyBytes(row) == 0 ? null : new RecordCopy(bytes, copyAt(row), copyBytes(row), knowsSuccessors);
    }

    /** Returns the key in the {@link KeyReference} of an entry, or null. */
    byte[] referencedKey(int row) {
        return KeyReference.key(bytes, copyAt(row), copyBytes(row));
    }

    boolean hasName(int row, byte[] name) {
        return Arrays.equals(bytes, nameAt(row), nameEnd(row), name, 0, name.length);
    }

    /** Compares the names and the partitions of two entries. */
    int compareSeries(int row, Block other, int otherRow) {
        int order = other == this && nameAt(row) == nameAt(otherRow)
                ? 0
                : Arrays.compareUnsigned(
                        bytes, nameAt(row), nameEnd(row), other.bytes, other.nameAt(otherRow), other.nameEnd(otherRow));
        return order != 0 ? order : Integer.compare(partition(row), other.partition(otherRow));
    }

    /** Returns the first row that is not below an entry, or the size. */
    int ceiling(byte[] name, int partition, long offset) {
        int low = 0;
        for (int high = size; low < high; ) {
            int row = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(bytes, nameAt(row), nameEnd(row), name, 0, name.length);
            if (order < 0 || (order == 0 && Tags.isBelow(partition(row), offsets[row], partition, offset))) {
                low = row + 1;
            } else {
                high = row;
            }
        }
        return low;
    }

    /** Encodes one block after another. Owned by one thread. */
    static final class Builder implements AutoCloseable {
        /** Negative levels omit the Huffman code, whose table takes longer to build than the rest of a lookup. */
        private static final int ZSTD_LEVEL = -1;

        private final Bytes plain = new Bytes();
        private final Bytes compressed = new Bytes();

        /** Null if the blocks stay uncompressed. */
        private final ZstdCompressCtx zstd;

        private int size;

        Builder(boolean compresses) {
            zstd = compresses ? newCompressor() : null;
        }

        private static ZstdCompressCtx newCompressor() {
            try {
                return new ZstdCompressCtx().setLevel(ZSTD_LEVEL);
            } catch (LinkageError e) {
                return null; // The native library cannot be loaded, which only costs disk space.
            }
        }

        boolean isEmpty() {
            return size == 0;
        }

        int plainBytes() {
            return plain.position;
        }

        /**
         * Appends an entry up to its copy, and returns the place for that.
         *
         * @param previousOffset that of the previous entry, or -1 if that is in another series
         */
        Bytes add(Bytes name, boolean newName, int partition, long previousOffset, long offset, int copyBytes) {
            boolean withName = newName || size == 0;
            boolean withSeries = withName || previousOffset < 0;
            size++;
            plain.put((long) copyBytes << FLAG_BITS | (withName ? NEW_NAME : 0) | (withSeries ? NEW_SERIES : 0));
            if (withName) {
                plain.put(name.position).put(name.array, 0, name.position);
            }
            return withSeries ? plain.put(partition).put(offset) : plain.put(offset - previousOffset);
        }

        /** Returns the block, which is valid until {@link #clear}. */
        Bytes finish() {
            if (zstd != null) {
                int bound = (int) Zstd.compressBound(plain.position);
                compressed.array = compressed.array.length < bound ? new byte[2 * bound] : compressed.array;
                compressed.position =
                        zstd.compressByteArray(compressed.array, 0, bound, plain.array, 0, plain.position);
                if (compressed.position < plain.position - plain.position / 8) {
                    return compressed.putFixed(size, Short.BYTES).putFixed(plain.position, Integer.BYTES);
                }
            }
            return plain.putFixed(size, Short.BYTES).putFixed(0, Integer.BYTES);
        }

        void clear() {
            plain.position = 0;
            size = 0;
        }

        @Override
        public void close() {
            if (zstd != null) {
                zstd.close();
            }
        }
    }
}
