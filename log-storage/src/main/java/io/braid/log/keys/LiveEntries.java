package io.braid.log.keys;

import io.braid.log.read.PartitionView;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.LongConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Decides which entries a merge keeps, from committed log contents that are at least as new as the entries. Owned by one
 * thread; blocks.
 */
final class LiveEntries implements RunMerge.Filter, AutoCloseable {
    private static final int MAX_CACHED_PARTITIONS = 1 << 16;
    private static final int READ_BYTES = 256 << 10;
    private static final long STORE_WAIT_MS = 30_000;

    /** The sets of surviving offsets may use this fraction of the state budget, but at least the minimum. */
    private static final int SURVIVORS_SHARE = 8;

    private static final long MIN_SURVIVORS_BYTES = 256 << 10;

    /** The estimated shares of a run that compaction has passed, and that it has removed. */
    record Shares(double passed, double removed) {}

    /**
     * The needed offsets of a partition. Those below the checked end must be among the survivors. From there to the compacted
     * end, their fate is unknown.
     */
    private record Bounds(long startOffset, long checkedEnd, long compactedEnd, OffsetSet survivors) {}

    private static final Bounds DELETED = new Bounds(Long.MAX_VALUE, 0, 0, null);

    private final OpenIndex index;
    private final LogContents log;
    private final KeyIndexPolicy policy;
    private final TableReader tables;
    private Int2ObjectHashMap<Bounds> partitions;
    private Uuid topic;

    /** The topic's indexed headers, or null until they are needed. */
    private Set<String> headers;

    private boolean indexed;
    private boolean followsCompaction;
    private boolean intactLog;
    private long survivorsBytesLeft;

    // The current series.
    private Bounds bounds;
    private boolean keptEarlier;

    LiveEntries(OpenIndex index, LogContents log, KeyIndexPolicy policy) throws IOException {
        this.index = index;
        this.log = log;
        this.policy = policy;
        this.tables = log.tables().reader();
    }

    /**
     * Also drops the entries of compacted records, which requires reading the compacted part of each partition.
     *
     * @param intact false if the log may have lost batches. The compacted part then loses its copies instead
     */
    void followCompaction(boolean intact) {
        intactLog = intact;
        followsCompaction = true;
    }

    @Override
    public boolean enter(Uuid next) throws IOException {
        topic = next;
        headers = null;
        partitions = new Int2ObjectHashMap<>();
        survivorsBytesLeft = Math.max(MIN_SURVIVORS_BYTES, index.budget().limitBytes() / SURVIVORS_SHARE);
        KeyIndexPolicy.Setting setting = policy.of(next);
        indexed = setting == KeyIndexPolicy.Setting.INDEXED;
        if (setting != KeyIndexPolicy.Setting.NOT_INDEXED) {
            return true;
        }
        index.addGap(next);
        return false;
    }

    @Override
    public RunMerge.Verdict judge(Block block, int row, boolean startsSeries) throws IOException {
        if (startsSeries) {
            bounds = isOfFormerHeader(block, row) ? DELETED : bounds(block.partition(row));
            keptEarlier = false;
        }
        long offset = block.offset(row);
        boolean removed = offset < bounds.checkedEnd() && !bounds.survivors().contains(offset);
        if (Names.hasReferences(block.bytes, block.nameAt(row), block.nameEnd(row))) {
            return offset < bounds.startOffset() || removed ? RunMerge.Verdict.DROP : RunMerge.Verdict.KEEP;
        }
        // Compaction continues during the merge, so a removed tombstone may be the only sign that a kept record is
        // deleted.
        if (offset < bounds.startOffset() || (removed && !keptEarlier)) {
            return RunMerge.Verdict.DROP;
        }
        keptEarlier = true;
        return removed || (offset >= bounds.checkedEnd() && offset < bounds.compactedEnd())
                ? RunMerge.Verdict.KEEP_WITHOUT_COPY
                : RunMerge.Verdict.KEEP;
    }

    private boolean isOfFormerHeader(Block block, int row) throws IOException {
        int at = block.nameAt(row);
        if (!Names.isOfHeader(block.bytes, at) || !indexed) {
            return false;
        }
        if (headers == null) {
            headers = policy.headers(topic);
            index.expect(topic, headers);
        }
        return Names.space(block.bytes, at) == Names.ANY_HEADER
                ? headers.isEmpty()
                : !headers.contains(Names.header(block.bytes, at));
    }

    private Bounds bounds(int partition) throws IOException {
        Bounds known = partitions.get(partition);
        if (known != null) {
            return known;
        }
        PartitionState state = find(topic, partition);
        boolean cached = partitions.size() < MAX_CACHED_PARTITIONS;
        Bounds found = state == null ? DELETED : boundsOf(state, cached && intactLog);
        if (cached) {
            partitions.put(partition, found);
        }
        return found;
    }

    private Bounds boundsOf(PartitionState state, boolean readsSurvivors) throws IOException {
        PartitionView view = followsCompaction ? log.views().of(state) : null;
        long compactedEnd = view == null ? 0 : view.compactedEnd();
        long end = Math.min(compactedEnd, state.nextOffset());
        if (!readsSurvivors || end <= state.logStartOffset() || view.mayLackRecords()) {
            return new Bounds(state.logStartOffset(), 0, compactedEnd, null);
        }
        OffsetSet survivors = new OffsetSet();
        long checked = state.logStartOffset();
        while (checked < end && survivors.heapBytes() < survivorsBytesLeft) {
            checked = forEachRecord(index, view, checked, READ_BYTES, survivors::add);
        }
        survivorsBytesLeft -= survivors.heapBytes();
        return new Bounds(state.logStartOffset(), Math.min(checked, end), compactedEnd, survivors);
    }

    /** Estimates the share of a run that is below the log start, or belongs to a deleted or unindexed topic. */
    double deletedShare(KeyRun run) throws IOException {
        int deleted = 0;
        for (KeyRun.Sample sample : run.samples) {
            PartitionState state = find(sample.topic(), sample.partition());
            if (state == null
                    || sample.offset() < state.logStartOffset()
                    || policy.of(sample.topic()) == KeyIndexPolicy.Setting.NOT_INDEXED) {
                deleted++;
            }
        }
        return (double) deleted / run.samples.size();
    }

    /** Reads one batch for each sample in a compacted range. */
    Shares compactedShares(KeyRun run) throws IOException {
        double passed = 0;
        double found = 0;
        for (KeyRun.Sample sample : run.samples) {
            PartitionState state = find(sample.topic(), sample.partition());
            long offset = sample.offset();
            if (state != null
                    && offset >= state.logStartOffset()
                    && offset < log.views().of(state).compactedEnd()) {
                passed++;
                found += hasRecord(index, log.views().of(state), offset) ? 1 : 0;
            }
        }
        return new Shares(passed / run.samples.size(), (passed - found) / run.samples.size());
    }

    private PartitionState find(Uuid of, int partition) throws IOException {
        return tables.find(of.getMostSignificantBits(), of.getLeastSignificantBits(), partition);
    }

    /** Reads the batch at an offset, which must not be below the log start. */
    static boolean hasRecord(OpenIndex index, PartitionView view, long offset) throws IOException {
        boolean[] found = {false};
        forEachRecord(index, view, offset, 1, other -> found[0] |= other == offset);
        return found[0];
    }

    /** Visits the offsets of the records in some batches from an offset on, and returns the offset to continue from. */
    private static long forEachRecord(
            OpenIndex index, PartitionView view, long from, int readBytes, LongConsumer visitor) throws IOException {
        ByteBuffer batches = index.read(STORE_WAIT_MS, () -> view.readCopy(from, readBytes, Long.MAX_VALUE));
        long next = Long.MAX_VALUE;
        try (BufferSupplier buffers = BufferSupplier.create()) {
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                try (RecordInput record = RecordInput.ofStored(batches, at, buffers)) {
                    while (record.next()) {
                        if (record.offset() >= from) {
                            visitor.accept(record.offset());
                        }
                    }
                }
                next = BatchHeader.lastOffset(batches, at) + 1;
            }
        }
        return next;
    }

    @Override
    public void close() {
        tables.close();
    }
}
