package io.braid.log.compact;

import io.braid.log.table.AbortedRanges;
import io.braid.log.table.StreamState;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordInput;
import io.braid.protocol.stream.StreamChange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.agrona.collections.LongHashSet;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Compacts one partition by keeping the last record of each key. First, the keys of the dirty section are added to the
 * {@link OffsetMap} until it is full. Then, each batch from the log start offset to the end of the mapped range loses
 * the records that the map shows to be superseded.
 *
 * <p>The output so far may replace the old batches at any time, because every removed record has a newer one later in
 * the log.
 *
 * <p>Records of aborted transactions supersede nothing and are removed. A commit marker outlives its records,
 * because a cluster that copies the partition learns the outcome only from it. Like an abort marker, it is kept
 * for {@code delete.retention.ms} after the pass that removed its records, and for as long as the log lists its
 * transaction as aborted: a consumer that has been notified of an abort skips the producer's batches until it sees the
 * marker.
 *
 * <p>The pass ends before a batch that exceeds a memory limit, and the old batches from there on remain valid.
 * Otherwise the keys after that batch would be considered compacted and never be mapped again, and a tombstone could
 * expire before a record that it deletes.
 *
 * <p>A batch that loses all records is kept as an empty batch if it is a producer's latest (so that the producer can
 * continue after a restart), the first of a leader epoch (so that epoch end offsets do not change) or the last of the
 * pass (to mark how far the partition is compacted). Used once, by one thread.
 */
public final class LatestRecordSelector {
    /** The state of the partition's producers. May block. */
    public interface Producers {
        /** Returns whether an offset is the last offset of a producer's latest batch. */
        boolean isNewest(long producerId, long lastOffset) throws IOException;
    }

    private final OffsetMap latest;
    private final BatchSource source;
    private final Producers producers;
    private final AbortedRanges aborted;
    private final BufferSupplier decompression;

    /** The producers with surviving records since their last marker. */
    private final LongHashSet unmarked = new LongHashSet();

    /** Null unless the partition is a copy of an {@link Original}. */
    private Survivors.Source original;

    private StreamState stream = StreamState.NONE;
    private BatchCleaner cleaner;
    private long dirtyOffset;
    private long endOffset;
    private long mappedTo;
    private boolean full;
    private String blocked;
    private boolean interrupted;
    private int epoch = -1;
    private long bytesRead;

    /** The last mapped batch with a sequence number, which saves looking up its producer for earlier batches. */
    private long lastProducerId = -1;

    private long lastProducerOffset;

    /**
     * Creates a selector for one pass.
     *
     * @param latest an empty map
     * @param source the partition's batches
     * @param aborted the partition's aborted transactions; all others are committed
     * @param decompression reusable buffers
     */
    public LatestRecordSelector(
            OffsetMap latest,
            BatchSource source,
            Producers producers,
            AbortedRanges aborted,
            BufferSupplier decompression) {
        this.latest = latest;
        this.source = source;
        this.producers = producers;
        this.aborted = aborted;
        this.decompression = decompression;
    }

    /** Keeps a marker for each removed batch on which the stream's state depends. */
    public void keepChangesOf(StreamState state) {
        stream = state;
    }

    /** Also removes the records that the partition's {@link Original} no longer has. */
    public void follow(Survivors.Source survivors) {
        original = survivors;
    }

    /**
     * Builds the offset map for the dirty section.
     *
     * @param dirtyOffset the first dirty offset
     * @param limitOffset the upper bound of the section; no batch spans it
     * @return the end offset of the pass: {@code limitOffset}, or an earlier batch boundary if the map filled up
     */
    public long map(long dirtyOffset, long limitOffset) throws IOException {
        this.dirtyOffset = dirtyOffset;
        endOffset = dirtyOffset;
        mappedTo = dirtyOffset - 1;
        source.forEach(dirtyOffset, limitOffset, batch -> {
            bytesRead += batch.remaining();
            boolean first = endOffset == dirtyOffset;
            long before = mappedTo;
            try {
                mapKeys(batch, dirtyOffset);
            } catch (DecompressionLimitException e) {
                block(batch, e.getMessage());
                mappedTo = before;
                return false;
            }
            if (full) {
                if (first) {
                    block(batch, "the batch has too many keys; raise log.cleaner.dedupe.buffer.size");
                }
                // The keys already mapped from this batch stay in the map. That is safe: the pass leaves this batch in
                // place, so its records survive and may supersede older ones.
                mappedTo = before;
                return false;
            }
            int at = batch.position();
            endOffset = BatchHeader.lastOffset(batch, at) + 1;
            if (BatchHeader.baseSequence(batch, at) >= 0 && !BatchHeader.isControl(batch, at)) {
                lastProducerId = BatchHeader.producerId(batch, at);
                lastProducerOffset = endOffset - 1;
            }
            return true;
        });
        return endOffset;
    }

    private void block(ByteBuffer batch, String reason) {
        blocked = "offset " + BatchHeader.baseOffset(batch, batch.position()) + ": " + reason;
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
            try (RecordInput record = RecordInput.ofStored(batch, at, decompression)) {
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
            } catch (IOException | RuntimeException e) {
                throw BatchCleaner.unreadable(e);
            }
        }
        mappedTo = BatchHeader.lastOffset(batch, at);
    }

    /**
     * Starts the second phase, which cleans the batches from the log start offset to the end offset returned by
     * {@link #map}. {@code nowMs} is wall-clock time.
     */
    public void select(long nowMs, long deleteRetentionMs) {
        cleaner = new BatchCleaner(latest, mappedTo, nowMs, deleteRetentionMs, decompression);
        cleaner.renewHorizonsFrom(dirtyOffset);
    }

    /**
     * Cleans the next batch, which is between position and limit.
     *
     * @return the batch with its surviving records, which may be the same buffer, or empty if it is removed
     */
    public Optional<ByteBuffer> select(ByteBuffer batch) throws IOException {
        if (interrupted || (original != null && !loadSurvivors(batch))) {
            return Optional.empty(); // the output replaces old batches only up to its last offset
        }
        int at = batch.position();
        bytesRead += batch.remaining();
        Optional<ByteBuffer> left;
        if (BatchHeader.isTransactional(batch, at) && BatchHeader.isControl(batch, at)) {
            left = cleanMarker(batch, at, keepsHeader(batch, at));
        } else {
            try {
                left = isAborted(batch) ? cleaner.withoutRecords(batch, false) : cleaner.clean(batch, false);
            } catch (DecompressionLimitException e) {
                block(batch, e.getMessage());
                interrupted = true;
                return Optional.empty();
            }
            if (left.isPresent() && BatchHeader.isTransactional(batch, at)) {
                unmarked.add(BatchHeader.producerId(batch, at));
            }
            if (left.isEmpty() && stream.dependsOn(StreamChange.in(batch, at))) {
                left = Optional.of(PartialBatches.headerOrMarker(batch));
            } else if (left.isEmpty() && keepsHeader(batch, at)) {
                left = Optional.of(PartialBatches.header(batch));
            }
        }
        epoch = Math.max(epoch, BatchHeader.leaderEpoch(batch, at));
        return left;
    }

    private boolean loadSurvivors(ByteBuffer batch) throws IOException {
        long baseOffset = BatchHeader.baseOffset(batch, batch.position());
        Optional<Survivors> survivors = original.of(baseOffset, BatchHeader.lastOffset(batch, batch.position()));
        if (survivors.isEmpty()) {
            blocked = "offset " + baseOffset + ": the shard to which the partition has moved is unavailable";
            interrupted = true;
            return false;
        }
        cleaner.remove(survivors.get()::isDeleted);
        return true;
    }

    private Optional<ByteBuffer> cleanMarker(ByteBuffer marker, int at, boolean keep) throws IOException {
        if (StreamChange.isFlagged(marker, at)) {
            return keep || stream.dependsOn(StreamChange.in(marker, at)) ? Optional.of(marker) : Optional.empty();
        }
        if (unmarked.remove(BatchHeader.producerId(marker, at))) {
            return Optional.of(marker);
        }
        // A copied marker has no record if the source's compaction kept only its header.
        if (BatchHeader.count(marker, at) == 0) {
            return keep ? Optional.of(marker) : Optional.empty();
        }
        boolean listed = aborted.contains(BatchHeader.producerId(marker, at), BatchHeader.baseOffset(marker, at));
        return cleaner.expireMarker(marker, keep || listed);
    }

    private boolean keepsHeader(ByteBuffer batch, int at) throws IOException {
        long lastOffset = BatchHeader.lastOffset(batch, at);
        if (BatchHeader.leaderEpoch(batch, at) > epoch || lastOffset + 1 == endOffset) {
            return true;
        }
        long producerId = BatchHeader.producerId(batch, at);
        boolean writesLater = producerId == lastProducerId && lastOffset < lastProducerOffset;
        return producerId >= 0 && !writesLater && producers.isNewest(producerId, lastOffset);
    }

    /** Returns the bytes read. The dirty section is counted twice. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Returns the number of records read while cleaning. */
    public long recordsRead() {
        return cleaner == null ? 0 : cleaner.recordsRead();
    }

    public long recordsKept() {
        return cleaner == null ? 0 : cleaner.recordsKept();
    }

    /** Returns whether the current batch exceeds a memory limit, so that {@link #select} keeps nothing more. */
    public boolean isInterrupted() {
        return interrupted;
    }

    /** Returns whether the pass ends early, before a batch that exceeds a memory limit. */
    public boolean isBlocked() {
        return blocked != null;
    }

    /** Describes a batch that was left uncompacted because of a memory limit, if there is one. */
    public Optional<String> skipped() {
        return Optional.ofNullable(blocked);
    }

    /** Returns whether the dirty section did not fit in the map, so that another pass is needed. */
    public boolean isPartial() {
        return full && !isBlocked();
    }
}
