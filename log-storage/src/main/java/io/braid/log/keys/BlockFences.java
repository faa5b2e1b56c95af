package io.braid.log.keys;

import io.braid.log.state.CachedIndex;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.collections.LongArrayList;

/**
 * Locates parts of a {@link KeyRun} by the last entry of each, and may have a Bloom filter of their names. Immutable.
 *
 * <pre>
 * fences   number of fences int32, number of filter words int32, fence*, word int64*, the names
 * fence    position int64 and length int32 of the part; partition int32, offset int64 and end of the name int32
 * </pre>
 *
 * <p>A name sets five bits of one word, which {@link #word} and {@link #bits} select by {@link KeyHash#wide}.
 */
final class BlockFences extends CachedIndex {
    private static final int HEADER_BYTES = 8;
    private static final int LENGTH_AT = 8;
    private static final int PARTITION_AT = 12;
    private static final int OFFSET_AT = 16;
    private static final int NAME_END_AT = 24;
    private static final int FENCE_BYTES = 28;
    private static final int OBJECT_BYTES = 200;

    /** About 1% of the absent names pass. */
    private static final int FILTER_BITS_PER_NAME = 12;

    final int size;
    private final ByteBuffer bytes;
    private final int words;
    private final int wordsAt;
    private final int namesAt;
    /** The length of the prefix that all names share. The heap has it only once, followed by the rest of each name. */
    private final int sharedBytes;
    /** The next eight bytes of each name. They decide most comparisons, and save two cache misses for each. */
    private final long[] leads;

    /** Changes the array. */
    BlockFences(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        size = in.getInt();
        words = in.getInt();
        wordsAt = at(size);
        namesAt = wordsAt + words * Long.BYTES;
        int firstEnd = namesAt + nameEnd(in, Math.min(0, size - 1));
        int shared = size < 2
                ? -1
                : Arrays.mismatch(
                        encoded,
                        namesAt,
                        firstEnd,
                        encoded,
                        namesAt + nameEnd(in, size - 2),
                        namesAt + nameEnd(in, size - 1));
        sharedBytes = shared < 0 ? firstEnd - namesAt : shared;
        leads = new long[size];
        int end = namesAt + sharedBytes;
        for (int fence = 0; fence < size; fence++) {
            int from = namesAt + nameEnd(in, fence - 1) + sharedBytes;
            int length = namesAt + nameEnd(in, fence) - from;
            leads[fence] = lead(encoded, from, from + length);
            System.arraycopy(encoded, from, encoded, end, length);
            end += length;
        }
        bytes = ByteBuffer.wrap(Arrays.copyOf(encoded, end));
    }

    /** Returns the total length of the whole names up to a fence. */
    private static int nameEnd(ByteBuffer fences, int fence) {
        return fence < 0 ? 0 : fences.getInt(at(fence) + NAME_END_AT);
    }

    /** Returns the position of the rest of a name, which is also the end of the previous one. */
    private int restAt(int fence) {
        return namesAt + nameEnd(bytes, fence - 1) - (fence - 1) * sharedBytes;
    }

    private int compareWithShared(byte[] name) {
        return Arrays.compareUnsigned(
                name, 0, Math.min(name.length, sharedBytes), bytes.array(), namesAt, namesAt + sharedBytes);
    }

    /** Returns up to eight bytes as a big-endian number, padded with zeros. */
    private static long lead(byte[] name, int from, int end) {
        long lead = 0;
        for (int at = from; at < from + Long.BYTES; at++) {
            lead = lead << Byte.SIZE | (at < end ? name[at] & 0xFF : 0);
        }
        return lead;
    }

    private static int at(int fence) {
        return HEADER_BYTES + fence * FENCE_BYTES;
    }

    private static int word(long hash, int words) {
        return (int) (((hash >>> 32) * words) >>> 32);
    }

    private static long bits(long hash) {
        return 1L << hash | 1L << (hash >>> 6) | 1L << (hash >>> 12) | 1L << (hash >>> 18) | 1L << (hash >>> 24);
    }

    boolean mayContain(long hash) {
        return (bytes.getLong(wordsAt + word(hash, words) * Long.BYTES) & bits(hash)) == bits(hash);
    }

    long position(int fence) {
        return bytes.getLong(at(fence));
    }

    int length(int fence) {
        return bytes.getInt(at(fence) + LENGTH_AT);
    }

    /** Returns the first part whose last entry is not below the given one, or the size. */
    int ceiling(byte[] name, int partition, long offset) {
        int outside = compareWithShared(name);
        if (outside != 0) {
            return outside < 0 ? 0 : size;
        }
        long lead = lead(name, sharedBytes, name.length);
        int low = 0;
        for (int high = size; low < high; ) {
            int fence = (low + high) >>> 1;
            if (leads[fence] == lead
                    ? isRestBelow(fence, name, partition, offset)
                    : Long.compareUnsigned(leads[fence], lead) < 0) {
                low = fence + 1;
            } else {
                high = fence;
            }
        }
        return low;
    }

    /** Returns whether the last entry of a part is below the given one. */
    boolean isBelow(int fence, byte[] name, int partition, long offset) {
        int outside = compareWithShared(name);
        return outside == 0 ? isRestBelow(fence, name, partition, offset) : outside > 0;
    }

    private boolean isRestBelow(int fence, byte[] name, int partition, long offset) {
        int at = at(fence);
        int order =
                Arrays.compareUnsigned(bytes.array(), restAt(fence), restAt(fence + 1), name, sharedBytes, name.length);
        return order < 0
                || (order == 0
                        && Tags.isBelow(
                                bytes.getInt(at + PARTITION_AT), bytes.getLong(at + OFFSET_AT), partition, offset));
    }

    @Override
    public long heapBytes() {
        return OBJECT_BYTES + (long) bytes.capacity() + (long) size * Long.BYTES;
    }

    /** Collects fences. Owned by one thread. */
    static final class Builder {
        private final Bytes fences = new Bytes();
        private final Bytes names = new Bytes();
        private final LongArrayList hashes = new LongArrayList();

        int size() {
            return fences.position / FENCE_BYTES;
        }

        void add(long position, int length, Bytes name, int partition, long offset) {
            names.put(name.array, 0, name.position);
            fences.putFixed(position, Long.BYTES)
                    .putFixed(length, Integer.BYTES)
                    .putFixed(partition, Integer.BYTES)
                    .putFixed(offset, Long.BYTES)
                    .putFixed(names.position, Integer.BYTES);
        }

        void addToFilter(long hash) {
            hashes.addLong(hash);
        }

        Bytes finish() {
            long[] filter = new long[Math.floorDiv(hashes.size() * FILTER_BITS_PER_NAME + Long.SIZE - 1, Long.SIZE)];
            for (int i = 0; i < hashes.size(); i++) {
                filter[word(hashes.getLong(i), filter.length)] |= bits(hashes.getLong(i));
            }
            Bytes out = new Bytes()
                    .putFixed(size(), Integer.BYTES)
                    .putFixed(filter.length, Integer.BYTES)
                    .put(fences.array, 0, fences.position);
            for (long word : filter) {
                out.putFixed(word, Long.BYTES);
            }
            return out.put(names.array, 0, names.position);
        }
    }
}
