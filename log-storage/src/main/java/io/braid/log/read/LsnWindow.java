package io.braid.log.read;

import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A <em>window</em>: the locations of a sorted segment's batches within one range of LSNs, in LSN order. Immutable and
 * thread-safe.
 */
final class LsnWindow {
    private static final int FIRST_BATCHES = 256;

    /** The heap bytes per batch. {@link #OWNER_BYTES} is the same figure per partition. */
    private static final int BATCH_BYTES = 24;

    private static final int OWNER_BYTES = 20;

    /** The maximum heap bytes per batch, reached when it is the only batch of its partition. */
    static final int MAX_BATCH_BYTES = BATCH_BYTES + OWNER_BYTES;

    private final long fromLsn;
    private final long endLsn;

    // Per-batch fields in LSN order. LSNs are relative to fromLsn, so the first may be negative.
    private final int[] lsns;
    private final int[] records;
    private final int[] positions;
    private final int[] sizes;
    private final int[] owners;
    /** The low 32 bits of each batch's base offset, which suffice to detect corruption. */
    private final int[] baseOffsets;

    // The partitions that own the batches.
    private final long[] idMsbs;
    private final long[] idLsbs;
    private final int[] partitions;
    private final long bytes;

    private LsnWindow(Search found) {
        fromLsn = found.fromLsn;
        endLsn = found.endLsn;
        long[] order = found.order;
        Arrays.sort(order, 0, found.count);
        int[] places = new int[found.count];
        lsns = new int[found.count];
        for (int i = 0; i < places.length; i++) {
            places[i] = (int) order[i];
            lsns[i] = (int) (order[i] >> 32);
        }
        records = inOrder(found.records, places);
        positions = inOrder(found.positions, places);
        sizes = inOrder(found.sizes, places);
        owners = inOrder(found.owners, places);
        baseOffsets = inOrder(found.baseOffsets, places);
        idMsbs = Arrays.copyOf(found.idMsbs, found.ownerCount);
        idLsbs = Arrays.copyOf(found.idLsbs, found.ownerCount);
        partitions = Arrays.copyOf(found.partitions, found.ownerCount);
        bytes = found.bytes;
    }

    private static int[] inOrder(int[] values, int[] places) {
        int[] sorted = new int[places.length];
        for (int i = 0; i < sorted.length; i++) {
            sorted[i] = values[places[i]];
        }
        return sorted;
    }

    /**
     * Scans the entire index for the batches that end after {@code fromLsn} and start before {@code endLsn}. The range
     * must span at most 2^31 - 1 LSNs.
     *
     * @param lsnsByRow the LSNs of all batches if the index does not store them, otherwise null
     * @param most the maximum number of batches
     * @return the window, or empty if it would exceed the maximum
     */
    static Optional<LsnWindow> find(
            SegmentIndex index, long[] lsnsByRow, LogOffsets offsets, long fromLsn, long endLsn, int most)
            throws IOException {
        Search search = new Search(fromLsn, endLsn);
        return search.run(index, lsnsByRow, offsets, most) ? Optional.of(new LsnWindow(search)) : Optional.empty();
    }

    long fromLsn() {
        return fromLsn;
    }

    long endLsn() {
        return endLsn;
    }

    int count() {
        return lsns.length;
    }

    /** Returns the total size of the batches. */
    long bytes() {
        return bytes;
    }

    /** Returns the approximate heap size. */
    long heapBytes() {
        return (long) BATCH_BYTES * lsns.length + (long) OWNER_BYTES * partitions.length;
    }

    /** Returns the first batch that ends after an LSN, or {@link #count} if there is none. */
    int firstEndingAfter(long lsn, LogOffsets offsets) {
        return BinarySearch.first(0, lsns.length, i -> offsets.nextLsn(lsn(i), records[i]) > lsn);
    }

    // In the following accessors, i is the batch's index in LSN order.

    long lsn(int i) {
        return fromLsn + lsns[i];
    }

    /** Checks the bytes that were read for a batch against its index row and its CRC. */
    boolean matches(int i, ByteBuffer bytes, int at) {
        return sizes[i] >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(bytes, at) == sizes[i]
                && baseOffsets[i] == (int) BatchHeader.baseOffset(bytes, at)
                && BatchHeader.verifyCrc(bytes, at, sizes[i]);
    }

    /** Returns the number of offsets in the batch. */
    int records(int i) {
        return records[i];
    }

    long position(int i) {
        return Integer.toUnsignedLong(positions[i]);
    }

    long endPosition(int i) {
        return position(i) + sizes[i];
    }

    /** Returns a small number that identifies the batch's partition within this window. */
    int owner(int i) {
        return owners[i];
    }

    int size(int i) {
        return sizes[i];
    }

    long topicIdMsb(int i) {
        return idMsbs[owners[i]];
    }

    long topicIdLsb(int i) {
        return idLsbs[owners[i]];
    }

    int partition(int i) {
        return partitions[owners[i]];
    }

    /** Collects batches in index order. */
    private static final class Search {
        private final long fromLsn;
        private final long endLsn;

        /** For each batch, the LSN relative to {@link #fromLsn} (high half) and its array index (low half). */
        private long[] order = new long[FIRST_BATCHES];

        private int[] records = new int[FIRST_BATCHES];
        private int[] positions = new int[FIRST_BATCHES];
        private int[] sizes = new int[FIRST_BATCHES];
        private int[] owners = new int[FIRST_BATCHES];
        private int[] baseOffsets = new int[FIRST_BATCHES];
        private int count;
        private long bytes;

        private long[] idMsbs = new long[FIRST_BATCHES];
        private long[] idLsbs = new long[FIRST_BATCHES];
        private int[] partitions = new int[FIRST_BATCHES];
        private int ownerCount;

        Search(long fromLsn, long endLsn) {
            this.fromLsn = fromLsn;
            this.endLsn = endLsn;
        }

        /** Returns false if there are more than {@code most} batches. */
        boolean run(SegmentIndex index, long[] lsnsByRow, LogOffsets offsets, int most) throws IOException {
            RowCursor cursor = new RowCursor();
            boolean[] full = {false};
            index.forEach(entry -> {
                int before = count;
                index.forEachBatch(cursor, entry, (row, indexed, baseOffset, offsetCount, position, size) -> {
                    long lsn = lsnsByRow == null ? indexed : lsnsByRow[row];
                    if (lsn >= 0 && lsn < endLsn && offsets.nextLsn(lsn, offsetCount) > fromLsn) {
                        if (count == most) {
                            full[0] = true;
                        } else {
                            add(lsn, baseOffset, (int) offsetCount, (int) position, size);
                        }
                    }
                });
                if (count > before) {
                    addOwner(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
                }
                return !full[0];
            });
            return !full[0];
        }

        private void add(long lsn, long baseOffset, int offsetCount, int position, int size) {
            if (count == order.length) {
                int room = 2 * count;
                order = Arrays.copyOf(order, room);
                records = Arrays.copyOf(records, room);
                positions = Arrays.copyOf(positions, room);
                sizes = Arrays.copyOf(sizes, room);
                owners = Arrays.copyOf(owners, room);
                baseOffsets = Arrays.copyOf(baseOffsets, room);
            }
            order[count] = (lsn - fromLsn) << 32 | count;
            records[count] = offsetCount;
            positions[count] = position;
            sizes[count] = size;
            owners[count] = ownerCount;
            baseOffsets[count] = (int) baseOffset;
            bytes += size;
            count++;
        }

        private void addOwner(long idMsb, long idLsb, int partition) {
            if (ownerCount == idMsbs.length) {
                idMsbs = Arrays.copyOf(idMsbs, 2 * ownerCount);
                idLsbs = Arrays.copyOf(idLsbs, 2 * ownerCount);
                partitions = Arrays.copyOf(partitions, 2 * ownerCount);
            }
            idMsbs[ownerCount] = idMsb;
            idLsbs[ownerCount] = idLsb;
            partitions[ownerCount] = partition;
            ownerCount++;
        }
    }
}
