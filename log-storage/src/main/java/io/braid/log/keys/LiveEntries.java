package io.braid.log.keys;

import io.braid.log.read.PartitionView;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Decides which entries a merge keeps, from committed log contents that are at least as new as the entries. Owned by one
 * thread; blocks.
 */
final class LiveEntries implements AutoCloseable {
    private static final int MAX_CACHED_PARTITIONS = 1 << 16;
    private static final int READ_BYTES = 256 << 10;
    private static final long STORE_WAIT_MS = 30_000;

    /** Entries below the start are obsolete. Up to the compacted end, only those in {@link #survivors} are needed. */
    private record Bounds(long startOffset, long compactedEnd) {}

    private static final Bounds DELETED = new Bounds(Long.MAX_VALUE, 0);

    private final OpenIndex index;
    private final LogContents log;
    private final KeyIndexPolicy policy;
    private final TableReader tables;
    private Int2ObjectHashMap<Bounds> partitions;
    private Uuid topic;

    /** A Bloom filter of the offsets that compaction has kept, or null to keep all. A false positive only wastes space. */
    private long[] survivors;

    LiveEntries(OpenIndex index, LogContents log, KeyIndexPolicy policy) throws IOException {
        this.index = index;
        this.log = log;
        this.policy = policy;
        this.tables = log.tables().reader();
    }

    /** Also drops the entries of compacted records, which requires reading the compacted part of each partition. */
    void followCompaction(long entries) {
        long longs = Math.min(entries / 4, index.budget().limitBytes() / 8 / Long.BYTES);
        survivors = new long[Integer.highestOneBit((int) Math.max(1024, Math.min(longs, 1 << 24)))];
    }

    /** Starts a topic, and returns false if all its entries are dropped. */
    boolean enter(Uuid next) throws IOException {
        topic = next;
        partitions = new Int2ObjectHashMap<>();
        if (policy.of(next) != KeyIndexPolicy.Setting.NOT_INDEXED) {
            return true;
        }
        index.addGap(next);
        return false;
    }

    /** Appends the needed entries of one of the current topic's pages. */
    void copy(IndexPage page, Entries into) throws IOException {
        int partition = -1;
        Bounds bounds = DELETED;
        int size = into.size;
        for (int row = 0; row < page.size; row++) {
            long tag = page.tag(row);
            long offset = page.offset(row);
            if (Entries.partition(tag) != partition) {
                partition = Entries.partition(tag);
                bounds = bounds(partition);
            }
            if (offset >= bounds.startOffset() && (offset >= bounds.compactedEnd() || survives(partition, offset))) {
                into.tags[size] = tag;
                into.offsets[size++] = offset;
            }
        }
        into.size = size;
    }

    private Bounds bounds(int partition) throws IOException {
        Bounds known = partitions.get(partition);
        if (known != null) {
            return known;
        }
        PartitionState state = find(topic, partition);
        Bounds bounds = state == null ? DELETED : new Bounds(state.logStartOffset(), 0);
        if (partitions.size() < MAX_CACHED_PARTITIONS) {
            if (state != null && survivors != null) {
                PartitionView view = log.views().of(state);
                bounds = new Bounds(state.logStartOffset(), Math.min(view.compactedEnd(), state.nextOffset()));
                forEachRecord(view, bounds.startOffset(), bounds.compactedEnd(), READ_BYTES, offset -> {
                    long hash = hash(partition, offset);
                    survivors[word(hash)] |= bits(hash);
                });
            }
            partitions.put(partition, bounds);
        }
        return bounds;
    }

    private boolean survives(int partition, long offset) {
        long hash = hash(partition, offset);
        return (survivors[word(hash)] & bits(hash)) == bits(hash);
    }

    /** The LSN varies the false positives between merges. */
    private long hash(int partition, long offset) {
        long hash = (topic.getLeastSignificantBits() + log.endLsn() + partition) * 0x9E3779B97F4A7C15L + offset;
        hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        return hash ^ (hash >>> 32);
    }

    private int word(long hash) {
        return (int) (hash >>> 32) & (survivors.length - 1);
    }

    private static long bits(long hash) {
        return 1L << hash | 1L << (hash >>> 6);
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

    /** Estimates the share of a run that compaction has removed. Reads one batch for each sample in a compacted range. */
    double compactedShare(KeyRun run) throws IOException {
        int[] removed = {0};
        for (KeyRun.Sample sample : run.samples) {
            PartitionState state = find(sample.topic(), sample.partition());
            long offset = sample.offset();
            if (state != null
                    && offset >= state.logStartOffset()
                    && offset < log.views().of(state).compactedEnd()) {
                removed[0]++;
                forEachRecord(
                        log.views().of(state), offset, offset + 1, 1, found -> removed[0] -= found == offset ? 1 : 0);
            }
        }
        return (double) removed[0] / run.samples.size();
    }

    private PartitionState find(Uuid of, int partition) throws IOException {
        return tables.find(of.getMostSignificantBits(), of.getLeastSignificantBits(), partition);
    }

    /** Visits the offsets of all records in the batches that overlap a range. */
    private void forEachRecord(PartitionView view, long from, long end, int readBytes, LongConsumer visitor)
            throws IOException {
        try (BufferSupplier buffers = BufferSupplier.create()) {
            for (long offset = from; offset < end; ) {
                ByteBuffer batches = read(view, offset, readBytes);
                offset = end;
                for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                    try (RecordStream record = RecordStream.ofStored(batches, at, buffers)) {
                        while (record.next()) {
                            visitor.accept(record.offset());
                        }
                    }
                    offset = BatchHeader.lastOffset(batches, at) + 1;
                }
            }
        }
    }

    private ByteBuffer read(PartitionView view, long offset, int maxBytes) throws IOException {
        return index.read(STORE_WAIT_MS, () -> view.readCopy(offset, maxBytes, Long.MAX_VALUE));
    }

    @Override
    public void close() {
        tables.close();
    }
}
