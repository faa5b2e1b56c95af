package io.braid.log.keys;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Up to 128 consecutive {@link Entries} of one topic, which a run stores as one value. Immutable.
 *
 * <pre>
 * page     row*, trailer                                                       all numbers are little-endian
 * row      hash, partition and offset, each as its difference from the base, in the trailer's width
 * trailer  tag and offset of the previous page's last entry int64 (tag -1 in a topic's first page), base offset int64,
 *          base hash uint32, base partition int32, the three widths in bytes int8, flags int8 (1: the topic's last page)
 * </pre>
 */
final class IndexPage {
    static final int MAX_ENTRIES = 128;
    static final long NO_TAG = -1;

    private static final int TRAILER_BYTES = 36;
    static final int MAX_BYTES = MAX_ENTRIES * 2 * Long.BYTES + TRAILER_BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    final int size;
    final long previousTag;
    final long previousOffset;
    final boolean isLast;

    private final byte[] bytes;
    private final long baseOffset;
    private final long baseTag;
    private final int partitionAt;
    private final int offsetAt;
    private final int rowBytes;
    private final long hashMask;
    private final long partitionMask;
    private final long offsetMask;

    IndexPage(byte[] bytes) {
        this.bytes = bytes;
        int rowsEnd = bytes.length - TRAILER_BYTES;
        ByteBuffer trailer = ByteBuffer.wrap(bytes, rowsEnd, TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        previousTag = trailer.getLong();
        previousOffset = trailer.getLong();
        baseOffset = trailer.getLong();
        baseTag = Entries.tag(Integer.toUnsignedLong(trailer.getInt()), trailer.getInt());
        partitionAt = trailer.get();
        offsetAt = partitionAt + trailer.get();
        rowBytes = offsetAt + trailer.get();
        isLast = trailer.get() == 1;
        size = rowsEnd / rowBytes;
        hashMask = mask(partitionAt);
        partitionMask = mask(offsetAt - partitionAt);
        offsetMask = mask(rowBytes - offsetAt);
    }

    /** Encodes at least one entry into an array of {@link #MAX_BYTES}, and returns the length. */
    static int encode(Entries entries, long previousTag, long previousOffset, boolean isLast, byte[] into) {
        long[] tags = entries.tags;
        long[] offsets = entries.offsets;
        int minPartition = Integer.MAX_VALUE;
        int maxPartition = 0;
        long minOffset = Long.MAX_VALUE;
        long maxOffset = 0;
        for (int i = 0; i < entries.size; i++) {
            minPartition = Math.min(minPartition, Entries.partition(tags[i]));
            maxPartition = Math.max(maxPartition, Entries.partition(tags[i]));
            minOffset = Math.min(minOffset, offsets[i]);
            maxOffset = Math.max(maxOffset, offsets[i]);
        }
        long minHash = Entries.hash(tags[0]);
        int hashBytes = width(Entries.hash(tags[entries.size - 1]) - minHash);
        int partitionBytes = width(maxPartition - minPartition);
        int offsetBytes = Math.max(1, width(maxOffset - minOffset));
        int at = 0;
        for (int i = 0; i < entries.size; i++) { // Each store overwrites the padding of the previous one.
            LONGS.set(into, at, Entries.hash(tags[i]) - minHash);
            LONGS.set(into, at + hashBytes, (long) (Entries.partition(tags[i]) - minPartition));
            LONGS.set(into, at + hashBytes + partitionBytes, offsets[i] - minOffset);
            at += hashBytes + partitionBytes + offsetBytes;
        }
        ByteBuffer.wrap(into, at, TRAILER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(previousTag)
                .putLong(previousOffset)
                .putLong(minOffset)
                .putInt((int) minHash)
                .putInt(minPartition)
                .put((byte) hashBytes)
                .put((byte) partitionBytes)
                .put((byte) offsetBytes)
                .put((byte) (isLast ? 1 : 0));
        return at + TRAILER_BYTES;
    }

    private static int width(long max) {
        return (Long.SIZE - Long.numberOfLeadingZeros(max) + Byte.SIZE - 1) / Byte.SIZE;
    }

    private static long mask(int width) {
        return width == 0 ? 0 : -1L >>> (Long.SIZE - Byte.SIZE * width);
    }

    long tag(int row) {
        long hash = (long) LONGS.get(bytes, row * rowBytes) & hashMask;
        long partition = (long) LONGS.get(bytes, row * rowBytes + partitionAt) & partitionMask;
        return baseTag + Entries.tag(hash, (int) partition);
    }

    long offset(int row) {
        return baseOffset + ((long) LONGS.get(bytes, row * rowBytes + offsetAt) & offsetMask);
    }

    /** Returns whether this is the first page whose last entry is not below the given one, or else the last page. */
    boolean covers(long tag, long offset) {
        return Entries.isBelow(previousTag, previousOffset, tag, offset)
                && (isLast || !Entries.isBelow(tag(size - 1), offset(size - 1), tag, offset));
    }

    /** Returns the first row that is not below an entry, or the size. */
    int ceiling(long tag, long offset) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Entries.isBelow(tag(middle), offset(middle), tag, offset)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
