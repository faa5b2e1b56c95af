package io.braid.log.compact;

import io.braid.log.retention.BatchSelector;
import io.braid.log.table.AbortedRanges;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.EndOfTransaction;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * The rule of compaction for one partition: the last record of each key survives. First the keys of the dirty part go into the {@link OffsetMap}, until
 * that is full; then every batch from the log start to where the map ends is looked at, and loses the records that the map knows newer ones of.
 *
 * <p>What has been looked at may take the place of the old batches at any time: every record that went has a newer one further on.
 *
 * <p>Records of aborted transactions supersede nothing and are removed, and so are commit markers. An abort marker stays for
 * {@code delete.retention.ms} after the pass that removed its records, and for as long as the log lists its transaction as
 * aborted: a consumer that is told of an abort skips the producer's batches until it sees the marker.
 *
 * <p>The pass ends before a batch that exceeds a memory limit, and the old batches from there on remain valid. Otherwise the keys after
 * that batch would count as compacted and never be mapped again, and a tombstone could expire before a record that it deletes.
 *
 * <p>A batch stays as a header when its records go but it is the newest of a producer (the producer goes on after a restart), the
 * first of a leader epoch (the ends of epochs stay as they were) or the last of the pass (it says how far the partition is
 * compacted). Used once, by one thread.
 */
public final class LatestRecordSelector implements BatchSelector {
    private final OffsetMap latest;
    private final BatchSource source;
    private final LongPredicate newestOfProducer;
    private final AbortedRanges aborted;
    private final BufferSupplier decompression;

    private final boolean removesAbortMarkers;
    private BatchCleaner cleaner;
    private long endOffset;
    private long mappedTo;
    private boolean full;
    private String blocked;
    private boolean interrupted;
    private long selectedEnd = -1;
    private int epoch = -1;
    private long bytesRead;

    /**
     * @param latest an empty map
     * @param source of the partition
     * @param newestOfProducer whether an offset is the last offset of the newest batch of some producer
     * @param aborted transactions of the partition; every other one has been committed
     * @param removesAbortMarkers see {@link CompactionPolicy#removesAbortMarkers}
     * @param decompression buffers to be used again
     */
    public LatestRecordSelector(
            OffsetMap latest,
            BatchSource source,
            LongPredicate newestOfProducer,
            AbortedRanges aborted,
            boolean removesAbortMarkers,
            BufferSupplier decompression) {
        this.latest = latest;
        this.source = source;
        this.newestOfProducer = newestOfProducer;
        this.aborted = aborted;
        this.removesAbortMarkers = removesAbortMarkers;
        this.decompression = decompression;
    }

    /**
     * Maps the dirty part.
     *
     * @param dirtyOffset where it begins
     * @param limitOffset where it ends at the latest; no batch reaches over it
     * @return where the pass ends: at {@code limitOffset}, or before it at the end of a batch when the map got full
     */
    public long map(long dirtyOffset, long limitOffset) throws IOException {
        endOffset = dirtyOffset;
        mappedTo = dirtyOffset - 1;
        source.forEach(dirtyOffset, limitOffset, batch -> {
            bytesRead += batch.remaining();
            boolean first = endOffset == dirtyOffset;
            long before = mappedTo;
            try {
                mapKeys(batch, dirtyOffset);
            } catch (DecompressionLimitException e) {
                block(batch, e);
                mappedTo = before;
                return false;
            }
            if (full && !first) {
                // What was mapped of this batch stays in the map, but the records up to there are not superseded by
                // records that are left where they are: those survive, so the older ones may go.
                mappedTo = before;
                return false;
            }
            endOffset = BatchHeader.lastOffset(batch, batch.position()) + 1;
            return !full;
        });
        return endOffset;
    }

    private void block(ByteBuffer batch, DecompressionLimitException limit) {
        blocked = "offset " + BatchHeader.baseOffset(batch, batch.position()) + ": " + limit.getMessage();
    }

    private boolean isAborted(ByteBuffer batch) {
        int at = batch.position();
        return BatchHeader.isTransactional(batch, at)
                && !BatchHeader.isControl(batch, at)
                && aborted.contains(BatchHeader.producerId(batch, at), BatchHeader.baseOffset(batch, at));
    }

    private void mapKeys(ByteBuffer batch, long dirtyOffset) throws IOException {
        int at = batch.position();
        if (!isAborted(batch) && !BatchHeader.isControl(batch, at)) {
            try (RecordStream record = RecordStream.ofStored(batch, at, decompression)) {
                while (record.next()) {
                    int keyBytes = record.readVarint();
                    if (keyBytes >= 0
                            && record.offset() >= dirtyOffset
                            && !latest.put(record, keyBytes, record.offset())) {
                        full = true;
                        return;
                    }
                    mappedTo = record.offset();
                }
            }
        }
        mappedTo = BatchHeader.lastOffset(batch, at);
    }

    /** Goes on to the second part, for the batches from the log start to where {@link #map} ended. {@code nowMs} is wall-clock time. */
    public void select(long nowMs, long deleteRetentionMs) {
        cleaner = new BatchCleaner(latest, mappedTo, nowMs, deleteRetentionMs, decompression);
    }

    @Override
    public Verdict select(Candidate candidate) throws IOException {
        if (interrupted) {
            return Verdict.DROP; // the output replaces old batches only up to its last offset
        }
        ByteBuffer batch = candidate.bytes();
        int at = batch.position();
        bytesRead += batch.remaining();
        boolean keepsHeader = keepsHeader(batch, at);
        Optional<ByteBuffer> left;
        if (BatchHeader.isTransactional(batch, at) && BatchHeader.isControl(batch, at)) {
            left = cleanMarker(batch, at, keepsHeader);
        } else {
            try {
                left = isAborted(batch)
                        ? cleaner.withoutRecords(batch, keepsHeader)
                        : cleaner.clean(batch, keepsHeader);
            } catch (DecompressionLimitException e) {
                block(batch, e);
                interrupted = true;
                return Verdict.DROP;
            }
        }
        if (left.isPresent()) {
            selectedEnd = BatchHeader.lastOffset(batch, at) + 1;
        }
        epoch = Math.max(epoch, BatchHeader.leaderEpoch(batch, at));
        return left.map(Verdict::replace).orElse(Verdict.DROP);
    }

    private Optional<ByteBuffer> cleanMarker(ByteBuffer marker, int at, boolean keep) throws IOException {
        if (EndOfTransaction.commits(marker, at)) {
            return keep ? Optional.of(marker) : Optional.empty();
        }
        if (!removesAbortMarkers) {
            return Optional.of(marker);
        }
        boolean listed = aborted.contains(BatchHeader.producerId(marker, at), BatchHeader.baseOffset(marker, at));
        return cleaner.expireMarker(marker, keep || listed);
    }

    private boolean keepsHeader(ByteBuffer batch, int at) {
        long lastOffset = BatchHeader.lastOffset(batch, at);
        return BatchHeader.leaderEpoch(batch, at) > epoch
                || lastOffset + 1 == endOffset
                || (BatchHeader.producerId(batch, at) >= 0 && newestOfProducer.test(lastOffset));
    }

    /** Bytes of the batches gone through, those of the dirty part twice. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Records gone through while cleaning. */
    public long recordsRead() {
        return cleaner == null ? 0 : cleaner.recordsRead();
    }

    /** Records that survived. */
    public long recordsKept() {
        return cleaner == null ? 0 : cleaner.recordsKept();
    }

    /** Returns the offset after the last batch that was kept, or -1 if there is none. */
    public long selectedEnd() {
        return selectedEnd;
    }

    /** Returns whether the pass ends early, before a batch that exceeds a memory limit. */
    public boolean isBlocked() {
        return blocked != null;
    }

    /** Describes a batch that was left uncompacted because of a memory limit, if there is one. */
    public Optional<String> skipped() {
        return Optional.ofNullable(blocked);
    }

    /** Whether the map had no room for the whole dirty part: another pass is due. */
    public boolean isPartial() {
        return full && !interrupted;
    }
}
