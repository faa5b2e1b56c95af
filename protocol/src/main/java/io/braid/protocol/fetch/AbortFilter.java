package io.braid.protocol.fetch;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Recognizes the batches of aborted transactions in one partition's fetch response (KIP-98). Used by one thread at a time. */
public final class AbortFilter {
    private static final short ABORT = 0;
    private static final Comparator<AbortedTransaction> BY_START =
            Comparator.comparingLong(AbortedTransaction::firstOffset);

    private final Queue<AbortedTransaction> upcoming;

    /** The producers whose current transaction ends with an abort marker. */
    private final Set<Long> aborting = new HashSet<>();

    /** @param aborted the transactions that the response lists, in any order */
    public AbortFilter(List<AbortedTransaction> aborted) {
        upcoming = new PriorityQueue<>(Math.max(1, aborted.size()), BY_START);
        upcoming.addAll(aborted);
    }

    /** Returns whether a complete batch of any format is neither aborted nor a marker. Call it for every batch, in order. */
    public boolean isVisible(ByteBuffer buffer, int batch) {
        if (BatchHeader.magic(buffer, batch) != BatchHeader.MAGIC) {
            return true; // Older formats have no transactions.
        }
        while (!upcoming.isEmpty() && upcoming.element().firstOffset() <= BatchHeader.lastOffset(buffer, batch)) {
            aborting.add(upcoming.remove().producerId());
        }
        long producerId = BatchHeader.producerId(buffer, batch);
        if (!BatchHeader.isControl(buffer, batch)) {
            return !BatchHeader.isTransactional(buffer, batch) || !aborting.contains(producerId);
        }
        if (aborting.contains(producerId) && isAbort(buffer, batch)) {
            endTransaction(producerId);
        }
        return false;
    }

    /** Treats a producer's later batches as another transaction, which an abort marker does by itself. */
    public void endTransaction(long producerId) {
        aborting.remove(producerId);
    }

    /** The key of a transaction marker holds a two-byte version and a two-byte type. */
    private static boolean isAbort(ByteBuffer buffer, int batch) {
        if (BatchHeader.count(buffer, batch) < 1) {
            return false;
        }
        ByteBuffer record = buffer.duplicate();
        record.position(batch + BatchHeader.SIZE);
        ByteUtils.readVarint(record); // length
        record.get(); // attributes
        ByteUtils.readVarlong(record); // timestamp
        ByteUtils.readVarint(record); // offset
        int keyBytes = ByteUtils.readVarint(record);
        return keyBytes >= 4 && record.getShort(record.position() + 2) == ABORT;
    }
}
