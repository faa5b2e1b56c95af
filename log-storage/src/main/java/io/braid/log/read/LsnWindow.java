package io.braid.log.read;

import io.braid.log.index.BatchRow;
import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * A <em>window</em>: the locations of a sorted segment's batches within one range of LSNs, in LSN order. Immutable and
 * thread-safe.
 */
final class LsnWindow {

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
    /** The {@link #stamp} of each batch. */
    private final int[] stamps;

    // The partitions that own the batches.
    private final long[] idMsbs;
    private final long[] idLsbs;
    private final int[] partitions;
    private final long bytes;

    private LsnWindow(Search found) {
        fromLsn = found.fromLsn;
        endLsn = found.endLsn;
        long[] order = found.order.toLongArray();
        Arrays.sort(order);
        int[] places = new int[order.length];
        lsns = new int[order.length];
        for (int i = 0; i < places.length; i++) {
            places[i] = (int) order[i];
            lsns[i] = (int) (order[i] >> 32);
        }
        records = inOrder(found.records, places);
        positions = inOrder(found.positions, places);
        sizes = inOrder(found.sizes, places);
        owners = inOrder(found.owners, places);
        stamps = inOrder(found.stamps, places);
        idMsbs = found.idMsbs.toLongArray();
        idLsbs = found.idLsbs.toLongArray();
        partitions = found.partitions.toIntArray();
        bytes = found.bytes;
    }

    private static int[] inOrder(IntArrayList values, int[] places) {
        int[] sorted = new int[places.length];
        for (int i = 0; i < sorted.length; i++) {
            sorted[i] = values.getInt(places[i]);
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
                && stamps[i] == stamp(BatchHeader.baseOffset(bytes, at), BatchHeader.leaderEpoch(bytes, at))
                && BatchHeader.magic(bytes, at) == BatchHeader.MAGIC
                && BatchHeader.verifyCrc(bytes, at, sizes[i]);
    }

    /** Hashes the fields that a batch's CRC does not cover. */
    private static int stamp(long baseOffset, int leaderEpoch) {
        return 31 * Long.hashCode(baseOffset) + leaderEpoch;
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
        private final LongArrayList order = new LongArrayList();

        private final IntArrayList records = new IntArrayList();
        private final IntArrayList positions = new IntArrayList();
        private final IntArrayList sizes = new IntArrayList();
        private final IntArrayList owners = new IntArrayList();
        private final IntArrayList stamps = new IntArrayList();
        private long bytes;

        private final LongArrayList idMsbs = new LongArrayList();
        private final LongArrayList idLsbs = new LongArrayList();
        private final IntArrayList partitions = new IntArrayList();

        Search(long fromLsn, long endLsn) {
            this.fromLsn = fromLsn;
            this.endLsn = endLsn;
        }

        /** Returns false if there are more than {@code most} batches. */
        boolean run(SegmentIndex index, long[] lsnsByRow, LogOffsets offsets, int most) throws IOException {
            RowCursor cursor = new RowCursor();
            boolean[] full = {false};
            index.forEach(entry -> {
                int before = order.size();
                index.forEachBatch(cursor, entry, (row, batch) -> {
                    long lsn = lsnsByRow == null ? batch.lsn() : lsnsByRow[row];
                    if (lsn >= 0 && lsn < endLsn && offsets.nextLsn(lsn, batch.lastOffsetDelta() + 1L) > fromLsn) {
                        if (order.size() == most) {
                            full[0] = true;
                        } else {
                            add(lsn, batch);
                        }
                    }
                });
                if (order.size() > before) {
                    idMsbs.addLong(entry.topicIdMsb());
                    idLsbs.addLong(entry.topicIdLsb());
                    partitions.addInt(entry.partition());
                }
                return !full[0];
            });
            return !full[0];
        }

        private void add(long lsn, BatchRow batch) {
            order.addLong((lsn - fromLsn) << 32 | order.size());
            records.addInt(batch.lastOffsetDelta() + 1);
            positions.addInt((int) batch.position());
            sizes.addInt(batch.sizeBytes());
            owners.addInt(partitions.size());
            stamps.addInt(stamp(batch.baseOffset(), batch.leaderEpoch()));
            bytes += batch.sizeBytes();
        }
    }
}
