package io.braid.log.merge;

import io.braid.log.compact.BatchSource;
import io.braid.log.compact.CompactionBudget;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.agrona.collections.LongHashSet;

/**
 * The sealed batches of one partition at a time: first its <em>clean</em> slices in compacted segments, then its
 * <em>dirty</em> slices in the other segments. A scan moves one instance through its partitions in key order, which
 * joins the table, the runs and the segments' directories. Used by one thread; blocks.
 */
final class PartitionSource implements BatchSource, AutoCloseable {
    private final SegmentList segments;
    private final IndexSnapshot index;
    private final TableReader table;
    private final CompactedCursor compacted;
    private final SegmentReaders readers;
    private final List<SegmentSlice> clean = new ArrayList<>();
    private final List<SegmentSlice> dirty = new ArrayList<>();
    private PartitionKey key;
    private PartitionState state;
    private long dirtyOffset;
    private long lsn;
    private boolean stopped;
    private CompactionBudget budget = CompactionBudget.UNLIMITED;

    /** The last offsets of the partition's producers, or null until they are needed. */
    private LongHashSet producerOffsets;

    PartitionSource(CompactionView view) throws IOException {
        this.segments = view.segments();
        this.index = view.index();
        this.compacted = segments.compacted().cursor();
        this.readers = new SegmentReaders(segments, view.logTag());
        this.table = view.tables().reader();
    }

    /** Charges later reads of batches to a budget. */
    void chargeTo(CompactionBudget reads) {
        budget = reads;
    }

    SegmentList segments() {
        return segments;
    }

    /** Moves to a partition. Returns false if it has been deleted. */
    boolean moveTo(PartitionKey next) throws IOException {
        budget.spend(0); // lets the scan yield or end, even if it reads no batches
        key = next;
        state = table.find(key.idMsb(), key.idLsb(), key.partition());
        producerOffsets = null;
        clean.clear();
        dirty.clear();
        if (state == null) {
            return false;
        }
        dirtyOffset = state.logStartOffset();
        for (SegmentSlice slice : compacted.slices(key)) {
            if (slice.endOffset() > dirtyOffset) {
                clean.add(slice);
                dirtyOffset = slice.endOffset();
            }
        }
        if (dirtyOffset < state.nextOffset()) {
            findDirty();
        }
        return true;
    }

    /** Follows the partition's links from its newest sealed segment back to its clean batches. */
    private void findDirty() throws IOException {
        int ordinal = index.newestSealed(state.newestSegment(), state.newestActiveRow());
        while (ordinal >= 0) {
            DirectoryEntry entry = readers.find(ordinal, key).orElse(null);
            if (entry == null) {
                ordinal = segments.previousBeforeLost(ordinal, key);
                continue;
            }
            if (entry.lastOffset() >= dirtyOffset) {
                dirty.add(new SegmentSlice(segments.get(ordinal), entry, dirtyOffset));
            }
            ordinal = entry.firstOffset() > dirtyOffset ? entry.previousSegment() : -1;
        }
        Collections.reverse(dirty);
    }

    PartitionKey key() {
        return key;
    }

    PartitionState state() {
        return state;
    }

    /** Returns the first offset that is neither compacted nor below the log start offset. */
    long dirtyOffset() {
        return dirtyOffset;
    }

    List<SegmentSlice> clean() {
        return clean;
    }

    /** Returns whether any clean slice is in one of these segments. */
    boolean isCleanIn(Set<Segment> candidates) {
        return clean.stream().anyMatch(slice -> candidates.contains(slice.segment()));
    }

    List<SegmentSlice> dirty() {
        return dirty;
    }

    /** Returns the size of the slices' live batches that start before an offset. */
    long bytesBelow(List<SegmentSlice> slices, long endOffset) throws IOException {
        long bytes = 0;
        for (SegmentSlice slice : slices) {
            long from = Math.max(slice.fromOffset(), state.logStartOffset());
            if (slice.entry().firstOffset() >= from && slice.endOffset() <= endOffset) {
                bytes += slice.entry().bytes();
            } else if (slice.entry().firstOffset() < endOffset) {
                bytes += bytesBetween(slice, from, endOffset);
            }
        }
        return bytes;
    }

    private long bytesBetween(SegmentSlice slice, long fromOffset, long endOffset) throws IOException {
        long[] bytes = {0};
        readers.forEachBatch(slice, (row, batch) -> {
            bytes[0] += batch.lastOffset() >= fromOffset && batch.baseOffset() < endOffset ? batch.sizeBytes() : 0;
        });
        return bytes[0];
    }

    /** A batch and the time that determines its age; see {@link io.braid.log.index.BatchCursor#newestMs}. */
    record TimedBatch(long baseOffset, long newestMs) {}

    /** Returns the first dirty batch that is newer than a time. */
    Optional<TimedBatch> firstDirtyAfter(long timeMs) throws IOException {
        for (SegmentSlice slice : dirty) {
            long sealedMs = slice.segment().info().sealedMs();
            int batches = Math.max(slice.entry().maxTimestamp(), sealedMs) > timeMs
                    ? slice.entry().batches()
                    : 0;
            for (int i = 0; i < batches; i++) {
                BatchLocation batch = readers.batch(slice, i);
                boolean timeless = batch.maxTimestamp() < 0 && batch.sizeBytes() > BatchHeader.SIZE;
                long newestMs = timeless ? sealedMs : batch.maxTimestamp();
                if (batch.lastOffset() >= dirtyOffset && newestMs > timeMs) {
                    return Optional.of(new TimedBatch(batch.baseOffset(), newestMs));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether an offset is the last offset of a producer's latest batch. */
    boolean isNewestBatchOf(long producerId, long lastOffset) throws IOException {
        if (CommandId.isCommand(producerId)) { // a partition can have more commands than the heap holds
            return table.producer(key.idMsb(), key.idLsb(), key.partition(), producerId)
                    .filter(command -> command.lastOffset() == lastOffset)
                    .isPresent();
        }
        if (producerOffsets == null) {
            LongHashSet found = new LongHashSet();
            table.forEachProducer(key.idMsb(), key.idLsb(), key.partition(), producer -> {
                if (!CommandId.isCommand(producer.producerId())) {
                    found.add(producer.lastOffset());
                }
            });
            producerOffsets = found;
        }
        return producerOffsets.contains(lastOffset);
    }

    @Override
    public void forEach(long fromOffset, long endOffset, Visitor visitor) throws IOException {
        stopped = false;
        forEach(clean, fromOffset, endOffset, visitor);
        forEach(dirty, fromOffset, endOffset, visitor);
    }

    private void forEach(List<SegmentSlice> slices, long fromOffset, long endOffset, Visitor visitor)
            throws IOException {
        for (SegmentSlice slice : slices) {
            long from = Math.max(fromOffset, slice.fromOffset());
            if (stopped
                    || slice.endOffset() <= from
                    || Math.max(from, slice.entry().firstOffset()) >= endOffset) {
                continue;
            }
            readers.forEachBatch(slice, (row, at) -> {
                if (!stopped && at.lastOffset() >= from && at.baseOffset() < endOffset) {
                    budget.spend(at.sizeBytes());
                    ByteBuffer batch = readers.read(slice.segment(), at);
                    lsn = at.lsn() >= 0 ? at.lsn() : readers.lsnOfEntry();
                    stopped = !visitor.visit(slice.segment().filter().apply(key, batch));
                }
            });
        }
    }

    /** Returns the LSN of the batch that is being visited, or -1 if it is unknown. */
    long lsn() {
        return lsn;
    }

    /** See {@link SegmentReaders#releaseFiles}. */
    void releaseFiles() {
        readers.releaseFiles();
    }

    @Override
    public void close() {
        readers.close();
        table.close();
    }
}
