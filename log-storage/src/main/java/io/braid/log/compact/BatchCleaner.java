package io.braid.log.compact;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Removes superseded records and expired tombstones from a batch. The base offset, last offset, leader epoch, producer,
 * sequence numbers and codec are preserved; a batch that shrinks is re-encoded.
 *
 * <p>The first pass that sees a tombstone sets the batch's <em>delete horizon</em> to now plus
 * {@code delete.retention.ms}, stored in the base timestamp and flagged by an attribute (KIP-534). A pass after the
 * horizon removes the tombstone. Records without a key, which exist only if the topic was not always compacted, are
 * removed. An abort marker expires like a tombstone through {@link #expireMarker}; other control batches are kept.
 *
 * <p>Records are streamed, so their size does not matter: one pass selects the survivors and a second copies them.
 * Owned by one thread.
 */
final class BatchCleaner {
    /** Caps the retention so that the delete horizon cannot overflow. */
    private static final long MAX_RETENTION_MS = Long.MAX_VALUE / 4;

    private final BufferSupplier decompression;
    private final OffsetMap latest;
    private final long mappedTo;
    private final long nowMs;
    private final long newHorizonMs;
    private long dirtyOffset = Long.MAX_VALUE;
    private LongPredicate deleted = offset -> false;
    private long recordsRead;
    private long recordsKept;

    /**
     * Creates a cleaner for one pass.
     *
     * @param latest the latest offset of each key
     * @param mappedTo the last offset covered by {@code latest}; later records are kept
     * @param nowMs the wall-clock time
     * @param deleteRetentionMs how long tombstones are retained
     * @param decompression reusable buffers
     */
    public BatchCleaner(
            OffsetMap latest, long mappedTo, long nowMs, long deleteRetentionMs, BufferSupplier decompression) {
        this.decompression = decompression;
        this.latest = latest;
        this.mappedTo = mappedTo;
        this.nowMs = nowMs;
        this.newHorizonMs = nowMs + Math.min(deleteRetentionMs, MAX_RETENTION_MS);
    }

    /**
     * Replaces the delete horizons of the batches from an offset on, which have never been compacted in this log. A
     * copied batch has its source's horizon, which may pass before this cluster's consumers can read the tombstone.
     */
    void renewHorizonsFrom(long offset) {
        dirtyOffset = offset;
    }

    /** Also removes the records at these offsets from the next batches. */
    void remove(LongPredicate offsets) {
        deleted = offsets;
    }

    /**
     * Makes malformed records end the pass for their partition only. Copied batches are not decompressed when they are
     * appended, so their records can be malformed despite a valid CRC.
     */
    static DecompressionLimitException unreadable(Exception cause) {
        return cause instanceof DecompressionLimitException limit
                ? limit
                : new DecompressionLimitException("the records are malformed: " + cause.getMessage());
    }

    /**
     * Cleans one v2 batch.
     *
     * @param batch the batch between position and limit; not modified
     * @param keepHeader whether to keep an empty batch if no record survives
     * @return the batch with its surviving records, or empty if it is removed
     * @throws DecompressionLimitException if reading or rewriting the batch exceeds a memory limit
     */
    public Optional<ByteBuffer> clean(ByteBuffer batch, boolean keepHeader) throws IOException {
        if (BatchHeader.isControl(batch, batch.position())) {
            return Optional.of(batch);
        }
        return filter(batch, keepHeader);
    }

    /**
     * Cleans a marker whose transaction has no records left. The first pass sets its delete horizon; a pass after the horizon
     * removes it.
     *
     * @param keep whether the marker must stay even if its horizon has passed
     */
    Optional<ByteBuffer> expireMarker(ByteBuffer marker, boolean keep) throws IOException {
        if (!hasHorizon(marker)) {
            return filter(marker, true);
        }
        return keep || !isPastHorizon(marker) ? Optional.of(marker) : Optional.empty();
    }

    private boolean hasHorizon(ByteBuffer batch) {
        return (BatchHeader.attributes(batch, batch.position()) & BatchHeader.DELETE_HORIZON_FLAG) != 0
                && BatchHeader.lastOffset(batch, batch.position()) < dirtyOffset;
    }

    private boolean isPastHorizon(ByteBuffer batch) {
        return hasHorizon(batch) && nowMs >= BatchHeader.baseTimestamp(batch, batch.position());
    }

    private Optional<ByteBuffer> filter(ByteBuffer batch, boolean keepHeader) throws IOException {
        int count = BatchHeader.count(batch, batch.position());
        if (batch.remaining() == BatchHeader.SIZE) {
            return withoutRecords(batch, keepHeader);
        }
        Survivors survivors = select(batch);
        int kept = survivors.indexes.cardinality();
        ByteBuffer left;
        if (kept == 0) {
            left = keepHeader ? PartialBatches.header(batch) : null;
        } else {
            left = kept == count && (hasHorizon(batch) || !survivors.expire) ? batch : rewrite(batch, survivors);
        }
        recordsRead += count;
        recordsKept += kept;
        return Optional.ofNullable(left);
    }

    /** The records of a batch that are kept. */
    private static final class Survivors {
        private final BitSet indexes = new BitSet();
        private long firstTimestamp;
        private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        /** Whether the survivors include a tombstone or a marker, which needs a delete horizon. */
        private boolean expire;

        void add(int index, long timestamp, boolean expires) {
            firstTimestamp = indexes.isEmpty() ? timestamp : firstTimestamp;
            maxTimestamp = Math.max(maxTimestamp, timestamp);
            expire |= expires;
            indexes.set(index);
        }
    }

    private Survivors select(ByteBuffer batch) throws IOException {
        Survivors survivors = new Survivors();
        boolean marker = BatchHeader.isControl(batch, batch.position());
        boolean removesTombstones = isPastHorizon(batch);
        try (RecordInput record = RecordInput.ofStored(batch, batch.position(), decompression)) {
            for (int i = 0; record.next(); i++) {
                int keyBytes = record.readVarint();
                boolean newest = keyBytes >= 0
                        && record.offset() >= latest.get(record, keyBytes)
                        && !deleted.test(record.offset());
                boolean tombstone = record.readVarint() < 0;
                if (marker || record.offset() > mappedTo || (newest && !(tombstone && removesTombstones))) {
                    survivors.add(i, record.timestamp(), marker || tombstone);
                }
            }
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
        return survivors;
    }

    private ByteBuffer rewrite(ByteBuffer batch, Survivors survivors) throws IOException {
        int at = batch.position();
        long baseTimestamp = survivors.expire ? newHorizonMs : survivors.firstTimestamp;
        if (hasHorizon(batch)) {
            baseTimestamp = BatchHeader.baseTimestamp(batch, at);
        }
        int flags = survivors.expire ? BatchHeader.DELETE_HORIZON_FLAG : 0;
        return PartialBatches.retain(
                batch, survivors.indexes, flags, baseTimestamp, survivors.maxTimestamp, decompression);
    }

    /** Removes all records from a batch. Returns the empty batch if {@code keepHeader} is set. */
    public Optional<ByteBuffer> withoutRecords(ByteBuffer batch, boolean keepHeader) {
        recordsRead += BatchHeader.count(batch, batch.position());
        return keepHeader ? Optional.of(PartialBatches.header(batch)) : Optional.empty();
    }

    public long recordsRead() {
        return recordsRead;
    }

    public long recordsKept() {
        return recordsKept;
    }
}
