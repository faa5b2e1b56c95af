package io.braid.log.read;

import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Caches the latest batches of a log's active segment, so that all readers at its end share one read and one CRC check.
 * The cache starts where a reader reaches the end, and later readers extend it, so it costs appends nothing.
 *
 * <p>Thread-safe. It reads only small ranges that were just written, so event loops may use it.
 */
public final class RecentBatches {
    private static final int BLOCK_BYTES = 64 << 10;

    /** The largest range of the file by which one reader extends the cache. */
    private static final int MAX_FILL_BYTES = BLOCK_BYTES / 2;

    // A row has an LSN, a topic id, a partition and the batch, and is followed by its size. It is smaller than its
    // entry.
    private static final int ID_MSB = 8;
    private static final int ID_LSB = 16;
    private static final int PARTITION = 24;
    private static final int BATCH = 28;

    /** The only lasting references to the blocks of this process. A new block displaces the oldest. */
    private static final AtomicReferenceArray<ByteBuffer> BLOCKS =
            new AtomicReferenceArray<>((int) Math.max(1, MemoryShare.RECENT_BATCHES.bytes() / BLOCK_BYTES));

    private static final AtomicInteger NEXT_SLOT = new AtomicInteger();

    /** Positioned at {@link #endLsn}; null until a reader has reached the end of the log. */
    private AppendedOrder file;

    private int truncations;

    /** Holds all batches from {@link #firstLsn} to {@link #endLsn} below its position. Rows never change. */
    private WeakReference<ByteBuffer> block = new WeakReference<>(null);

    private int slot;
    private long firstLsn;
    private long endLsn;

    /** Restarts the cache at the position of a reader that has overtaken it in the active segment. */
    synchronized void onReached(EntryView view, AppendedOrder reader, long lsn) {
        if (view.active() != null && reader.isAt(view.active(), lsn) && (!matches(view) || lsn > endLsn)) {
            file = file == null ? new AppendedOrder() : file;
            file.moveTo(reader);
            truncations = view.truncations();
            endLsn = lsn;
            dropBlock();
        }
    }

    private boolean matches(EntryView view) {
        return file != null
                && view.active() != null
                && truncations == view.truncations()
                && file.isAt(view.active(), endLsn);
    }

    /** Offers the batches from an LSN on. Returns the LSN to continue from, or -1 if they are not cached. */
    long read(EntryView view, long fromLsn, OrderedPass pass) throws IOException {
        ByteBuffer rows = rows(view, fromLsn, pass.endLsn());
        // An earlier leader may have compacted batches of this replica's active segment.
        // The log has then forgotten their aborts.
        if (rows == null || fromLsn < view.compacted().endLsn()) {
            return -1;
        }
        view.checkNotTruncated();
        int row = rows.limit();
        while (row > 0 && (row == rows.limit() || rows.getLong(row) > fromLsn)) {
            row = previous(rows, row);
        }
        ExpectedBatches expected = new ExpectedBatches();
        for (int announced = row; row < rows.limit() && rows.getLong(row) < pass.endLsn(); row = next(rows, row)) {
            if (row == announced) {
                announced = collect(rows, row, expected);
                pass.expect(expected);
            }
            if (!pass.canContinue() || !offer(rows, row, pass)) {
                return rows.getLong(row);
            }
            pass.onRead(rows.getLong(row) < fromLsn ? 0 : next(rows, row) - row);
        }
        return pass.endLsn();
    }

    private static int collect(ByteBuffer rows, int from, ExpectedBatches expected) {
        expected.clear();
        int row = from;
        for (; row < rows.limit() && !expected.isFull(); row = next(rows, row)) {
            expected.add(rows.getLong(row + ID_MSB), rows.getLong(row + ID_LSB), rows.getInt(row + PARTITION));
        }
        return row;
    }

    private static boolean offer(ByteBuffer rows, int row, OrderedPass pass) throws IOException {
        long idMsb = rows.getLong(row + ID_MSB);
        long idLsb = rows.getLong(row + ID_LSB);
        int partition = rows.getInt(row + PARTITION);
        int at = row + BATCH;
        return !pass.wants(idMsb, idLsb, partition)
                || pass.offer(rows.getLong(row), idMsb, idLsb, partition, rows, at, BatchHeader.sizeInBytes(rows, at));
    }

    private static int next(ByteBuffer rows, int row) {
        return row + BATCH + BatchHeader.sizeInBytes(rows, row + BATCH) + Integer.BYTES;
    }

    private static int previous(ByteBuffer rows, int row) {
        return row - rows.getInt(row - Integer.BYTES);
    }

    /** Returns rows that cover a range of LSNs, or null. */
    private synchronized ByteBuffer rows(EntryView view, long fromLsn, long toLsn) {
        ByteBuffer rows = block.get();
        firstLsn = rows == null ? endLsn : firstLsn;
        if (!matches(view)) {
            return null;
        }
        // Even a reader that starts too early extends the cache, because it would otherwise overtake and restart it.
        rows = toLsn > endLsn ? fill(view, rows, toLsn) : rows;
        return rows == null || fromLsn < firstLsn ? null : rows.duplicate().flip();
    }

    /** Returns the block with the batches up to an LSN added, or null if they are too large or too old. */
    private ByteBuffer fill(EntryView view, ByteBuffer current, long toLsn) {
        EntryView.Extent extent = view.extent(view.active());
        long bytes = extent.endPosition() - file.position();
        if (bytes > MAX_FILL_BYTES || view.active().mayBeCold(file.position())) {
            return null;
        }
        ByteBuffer rows = current != null && current.remaining() >= bytes ? current : replace(current);
        LogOffsets offsets = view.offsets();
        LogOrderReader.Sink sink = batch -> {
            rows.putLong(offsets.lsn(batch.offset()))
                    .putLong(batch.topicIdMsb())
                    .putLong(batch.topicIdLsb())
                    .putInt(batch.partition())
                    .put(batch.records())
                    .putInt(BATCH + batch.sizeBytes() + Integer.BYTES);
            return true;
        };
        if (!view.active().file().tryRetain()) {
            return null;
        }
        try {
            endLsn = file.read(
                    view,
                    extent,
                    endLsn,
                    new OrderedPass(offsets, offsets.of(endLsn), toLsn, Long.MAX_VALUE, (msb, lsb) -> true, sink));
            return rows;
        } catch (IOException e) {
            file = null; // The caller reads the file itself, and reports the failure if it concerns its topics.
            return null;
        } finally {
            view.active().file().release();
        }
    }

    /** Starts a block with the newest rows of the full one, if any, for the readers that are slightly behind. */
    private ByteBuffer replace(ByteBuffer full) {
        dropBlock();
        ByteBuffer rows = ByteBuffer.allocate(BLOCK_BYTES);
        if (full != null) {
            int row = full.position();
            while (row > 0 && full.position() - previous(full, row) <= BLOCK_BYTES - MAX_FILL_BYTES) {
                row = previous(full, row);
                firstLsn = full.getLong(row);
            }
            rows.put(full.slice(row, full.position() - row));
        }
        slot = Math.floorMod(NEXT_SLOT.getAndIncrement(), BLOCKS.length());
        BLOCKS.set(slot, rows);
        block = new WeakReference<>(rows);
        return rows;
    }

    private void dropBlock() {
        BLOCKS.compareAndSet(slot, block.get(), null);
        block.clear();
        firstLsn = endLsn;
    }
}
