package io.braid.log.compact;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter.BatchRetention;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter.BatchRetentionResult;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Takes out of a batch the records that are not the last of their key, and tombstones past their time. Base offset, last offset,
 * leader epoch, producer, sequences and codec of the batch stay; a batch that shrinks is encoded anew.
 *
 * <p>A tombstone that is met for the first time gives its batch a <em>delete horizon</em> of now plus
 * {@code delete.retention.ms}, kept in the base timestamp with an attribute that says so (KIP-534); it goes in a pass after that.
 * Records without a key have no place in a compacted topic and go; only topics that were not compacted before have any. An abort
 * marker expires like a tombstone, by {@link #expireMarker}; other control batches stay. Owned by one thread.
 */
final class BatchCleaner {
    private static final double ROOM = 1.25;

    /** Of a batch from this size on the keys are looked at first: often all of its records stay, or none. */
    static final int LARGE_BYTES = 64 << 10;

    /** So far ahead a time can be told. */
    private static final long MAX_RETENTION_MS = Long.MAX_VALUE / 4;

    private final BufferSupplier decompression;
    private final RecordFilter filter;
    private final OffsetMap latest;
    private final long mappedTo;
    private final long nowMs;
    private ByteBuffer output = ByteBuffer.allocate(64 << 10);
    private boolean keepEmpty;
    private long recordsRead;
    private long recordsKept;

    /**
     * @param latest newest offsets of the keys
     * @param mappedTo last offset that {@code latest} knows of: records beyond it stay
     * @param nowMs wall-clock time
     * @param deleteRetentionMs how long a tombstone stays
     * @param decompression buffers to be used again
     */
    public BatchCleaner(
            OffsetMap latest, long mappedTo, long nowMs, long deleteRetentionMs, BufferSupplier decompression) {
        this.decompression = decompression;
        this.latest = latest;
        this.mappedTo = mappedTo;
        this.nowMs = nowMs;
        this.filter = new RecordFilter(nowMs, Math.min(deleteRetentionMs, MAX_RETENTION_MS)) {
            @Override
            protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
                return new BatchRetentionResult(
                        keepEmpty ? BatchRetention.RETAIN_EMPTY : BatchRetention.DELETE_EMPTY, batch.isControlBatch());
            }

            @Override
            protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
                if (record.offset() > mappedTo || batch.isControlBatch()) {
                    return true;
                }
                if (!isLatest(record.offset(), record.hasKey() ? record.key() : null)) {
                    return false;
                }
                return record.hasValue()
                        || batch.deleteHorizonMs().isEmpty()
                        || nowMs < batch.deleteHorizonMs().getAsLong();
            }
        };
    }

    /**
     * Cleans one batch of format v2.
     *
     * @param batch between position and limit; left as it is
     * @param keepHeader whether the batch stays, without records, when none of them does
     * @return the batch, or what is left of it, valid until the next call; empty when nothing is
     */
    public Optional<ByteBuffer> clean(ByteBuffer batch, boolean keepHeader) {
        MemoryRecords records = MemoryRecords.readableRecords(batch.slice());
        if (records.batches().iterator().next().isControlBatch()) {
            return Optional.of(batch);
        }
        Fates fates = batch.remaining() < LARGE_BYTES ? new Fates() : fates(batch);
        if (fates.areOne()) {
            recordsRead += fates.stay + fates.go;
            recordsKept += fates.stay;
            if (fates.go == 0) {
                return Optional.of(batch);
            }
            return keepHeader ? Optional.of(header(records.batches().iterator().next())) : Optional.empty();
        }
        return filtered(batch, keepHeader);
    }

    /**
     * Cleans a marker whose transaction has no records left. The first pass sets its delete horizon; a pass after the horizon
     * removes it.
     *
     * @param keep whether the marker must stay even if its horizon has passed
     */
    Optional<ByteBuffer> expireMarker(ByteBuffer marker, boolean keep) {
        OptionalLong horizonMs = MemoryRecords.readableRecords(marker.slice())
                .batches()
                .iterator()
                .next()
                .deleteHorizonMs();
        if (horizonMs.isEmpty()) {
            return filtered(marker, true);
        }
        return keep || nowMs < horizonMs.getAsLong() ? Optional.of(marker) : Optional.empty();
    }

    private Optional<ByteBuffer> filtered(ByteBuffer batch, boolean keepHeader) {
        MemoryRecords records = MemoryRecords.readableRecords(batch.slice());
        keepEmpty = keepHeader;
        if (output.capacity() < batch.remaining() * ROOM) {
            output = ByteBuffer.allocate((int) (batch.remaining() * ROOM));
        }
        output.clear();
        MemoryRecords.FilterResult result = records.filterTo(filter, output, decompression, Integer.MAX_VALUE);
        recordsRead += result.messagesRead();
        recordsKept += result.messagesRetained();
        ByteBuffer left = result.outputBuffer().flip();
        return left.hasRemaining() ? Optional.of(left) : Optional.empty();
    }

    /** What stays of a batch of which all records go: its header, or nothing. */
    public Optional<ByteBuffer> withoutRecords(ByteBuffer batch, boolean keepHeader) {
        recordsRead += BatchHeader.count(batch, batch.position());
        RecordBatch read = MemoryRecords.readableRecords(batch.slice())
                .batches()
                .iterator()
                .next();
        return keepHeader ? Optional.of(header(read)) : Optional.empty();
    }

    private boolean isLatest(long offset, ByteBuffer key) {
        return key != null && offset >= latest.get(key);
    }

    /** What becomes of a batch's records. */
    private static final class Fates {
        private int stay;
        private int go;
        /** Newest of their keys; whether they stay is a matter of time. */
        private int tombstones;

        /** Whether all records stay, or all go; false when nothing was looked at. */
        boolean areOne() {
            return tombstones == 0 && (stay == 0) != (go == 0);
        }
    }

    private Fates fates(ByteBuffer batch) {
        Fates fates = new Fates();
        RecordKeys.forEach(batch, decompression, (offset, key, hasValue) -> {
            if (offset <= mappedTo && !isLatest(offset, key)) {
                fates.go++;
            } else if (hasValue) {
                fates.stay++;
            } else {
                fates.tombstones++;
            }
            return true;
        });
        return fates;
    }

    /** The batch without records. */
    private ByteBuffer header(RecordBatch batch) {
        output.clear();
        DefaultRecordBatch.writeEmptyHeader(
                output,
                batch.magic(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                batch.timestampType(),
                batch.maxTimestamp(),
                batch.isTransactional(),
                batch.isControlBatch());
        return output.flip();
    }

    /** Records looked at. */
    public long recordsRead() {
        return recordsRead;
    }

    /** Records left. */
    public long recordsKept() {
        return recordsKept;
    }
}
