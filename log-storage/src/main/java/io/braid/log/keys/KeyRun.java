package io.braid.log.keys;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.ReadAhead;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.state.CachedIndex;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.RunFiles;
import io.braid.log.state.RunStore;
import io.braid.log.state.StateBudget;
import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * One open file of the index. Runs have no order, because the index is the union of their entries. Only the directory stays
 * on the heap; fences and blocks are cached within the node's budget. Reference-counted and thread-safe, except for the
 * fields that the maintenance lock of {@link KeyIndex} guards.
 *
 * <pre>
 * run         group*, directory, summary, footer
 * group       64 {@link Block}s (or fewer in the last group), and their {@link BlockFences} with a filter
 * directory   the {@link BlockFences} that locate those of the groups
 * summary     varints: 1 if compression was tried or else 0, number of blocks, entries, size of the uncompressed entries, lowest and highest offset, {@link Vintage},
 *             number of samples, and for each its topic id, partition and offset
 * footer      "BRAIDKEY", length of the directory int32, length of the summary int32
 * </pre>
 *
 * <p>Each part ends with its CRC32C, XORed with both halves of the run's id plus the part's position. Lengths include it.
 */
final class KeyRun {
    static final long MAGIC = 0x42524149444B4559L;
    static final int BLOCKS_PER_GROUP = 64;

    private static final int CRC_BYTES = 4;
    private static final int FOOTER_BYTES = 20;

    /** Runs up to this size are verified when they are opened; larger ones, as they are read. */
    private static final int SMALL_BYTES = 64 << 10;

    /** An entry that represents an equal share of the run, for estimating how much of it is obsolete. */
    record Sample(Uuid topic, int partition, long offset) {}

    /**
     * The last point at which all entries were known to match the log.
     *
     * @param doubts see {@link OpenIndex#doubts}
     * @param wallMs the wall-clock time
     */
    record Vintage(long doubts, long wallMs) {
        Vintage oldest(Vintage other) {
            return new Vintage(Math.min(doubts, other.doubts), Math.min(wallMs, other.wallMs));
        }
    }

    /** Fills an array with the bytes at a position. */
    @FunctionalInterface
    interface Source {
        void read(byte[] into, long position) throws IOException;
    }

    final long id;
    final long fileBytes;
    final boolean compressed;
    final int blocks;
    final long entries;
    final long plainBytes;
    final long minOffset;
    final long maxOffset;
    final Vintage vintage;
    final BlockFences directory;
    final List<Sample> samples = new ArrayList<>();

    /** All entries come from the log below this LSN. */
    final long endLsn;

    /** The shares of the entries that are in compacted ranges, and that compaction has removed. */
    LiveEntries.Shares compacted = new LiveEntries.Shares(0, 0);

    /** The compacted segments for which the shares were estimated. */
    Object compactedAsOf;

    /** The erasure passes that have yet to search this run. */
    final Set<Object> unpurged = new HashSet<>();

    private final RunStore store;
    private final RangeReader file;
    private final CachedPages cachedPages;
    private final StateBudget budget;
    private final AtomicReferenceArray<CachedIndex> groups;
    private final AtomicReferenceArray<CachedIndex> cachedBlocks;
    private final AtomicInteger references = new AtomicInteger(1);

    private KeyRun(RunStore store, long id, RangeReader file, StateBudget budget, long endLsn) throws IOException {
        this.store = store;
        this.id = id;
        this.file = file;
        this.budget = budget;
        this.endLsn = endLsn;
        this.fileBytes = file.size();
        long position = fileBytes - FOOTER_BYTES;
        ByteBuffer footer = ByteBuffer.wrap(part(this::read, position, FOOTER_BYTES));
        if (footer.getLong() != MAGIC) {
            throw store.onCorrupt(id, "is not a run of a key index");
        }
        int directoryBytes = footer.getInt();
        int summaryBytes = footer.getInt();
        this.directory = new BlockFences(part(this::read, position - summaryBytes - directoryBytes, directoryBytes));
        Bytes summary = new Bytes(part(this::read, position - summaryBytes, summaryBytes), 0);
        this.compressed = summary.get() == 1;
        this.blocks = (int) summary.get();
        this.entries = summary.get();
        this.plainBytes = summary.get();
        this.minOffset = summary.get();
        this.maxOffset = summary.get();
        this.vintage = new Vintage(summary.get(), summary.get());
        for (long left = summary.get(); left > 0; left--) {
            samples.add(new Sample(new Uuid(summary.get(), summary.get()), (int) summary.get(), summary.get()));
        }
        this.groups = new AtomicReferenceArray<>(directory.size);
        this.cachedBlocks = new AtomicReferenceArray<>(blocks);
        if (fileBytes <= SMALL_BYTES) {
            verify();
        }
        this.cachedPages = store.openCached(id);
    }

    /** Opens a run with one reference, which the caller must release. Blocks. */
    static KeyRun open(RunStore store, long id, RangeReader file, StateBudget budget, long endLsn) throws IOException {
        try {
            return new KeyRun(store, id, file, budget, endLsn);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    static long sum(List<KeyRun> runs, ToLongFunction<KeyRun> size) {
        return runs.stream().mapToLong(size).sum();
    }

    static int crc(long id, long position, byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue() ^ Long.hashCode(id + position);
    }

    private byte[] part(Source source, long position, int length) throws IOException {
        if (position < 0) {
            throw store.onCorrupt(id, "is truncated");
        }
        byte[] bytes = new byte[length];
        source.read(bytes, position);
        if (ByteBuffer.wrap(bytes).getInt(length - CRC_BYTES) != crc(id, position, bytes, length - CRC_BYTES)) {
            throw store.onCorrupt(id, "has a checksum mismatch at position " + position);
        }
        return bytes;
    }

    /** A {@link Source} that may wait for the disk. */
    void read(byte[] into, long position) throws IOException {
        requireComplete(file.read(ByteBuffer.wrap(into), position));
    }

    /** A {@link Source} that throws {@link WouldBlockException} instead of waiting. */
    void readCached(byte[] into, long position) throws WouldBlockException {
        if (!cachedPages.tryRead(into, into.length, position)) {
            throw new WouldBlockException();
        }
    }

    private void requireComplete(boolean complete) throws CorruptStateException {
        if (!complete) {
            throw store.onCorrupt(id, "is truncated");
        }
    }

    /** Returns the fences of a group, and offers them to the cache. */
    BlockFences group(int group, Source source) throws IOException {
        CachedIndex cached = groups.get(group);
        if (cached == null) {
            cached = readGroup(group, source);
            budget.indexes().offer(groups, group, cached);
        }
        cached.onUsed();
        return (BlockFences) cached;
    }

    private BlockFences readGroup(int group, Source source) throws IOException {
        return new BlockFences(part(source, directory.position(group), directory.length(group)));
    }

    /** Reads the fences of all groups into the cache. Blocks. */
    void cacheGroups() throws IOException {
        for (int group = 0; group < directory.size; group++) {
            if (groups.get(group) == null) {
                BlockFences fences = readGroup(group, this::read);
                fences.onUsed();
                budget.indexes().add(groups, group, fences);
            }
        }
    }

    /** Returns the memory that the caches cannot free. */
    long heapBytes() {
        return directory.heapBytes() + (long) Integer.BYTES * blocks;
    }

    /** Returns null unless a block is cached. */
    Block cachedBlock(int number) {
        CachedIndex cached = cachedBlocks.get(number);
        if (cached != null) {
            cached.onUsed();
        }
        return (Block) cached;
    }

    /** Reads a block, and offers it to the cache. */
    Block readBlock(int number, Source source) throws IOException {
        Block block = block(group(number / BLOCKS_PER_GROUP, source), number, source);
        budget.blocks().offer(cachedBlocks, number, block);
        return block;
    }

    private Block block(BlockFences group, int number, Source source) throws IOException {
        int fence = number % BLOCKS_PER_GROUP;
        byte[] stored = part(source, group.position(fence), group.length(fence));
        try {
            return new Block(stored, stored.length - CRC_BYTES);
        } catch (LinkageError e) {
            throw store.onCorrupt(id, "needs the zstd library, which cannot be loaded: " + e.getMessage());
        }
    }

    private void verify() throws IOException {
        for (Scan scan = new Scan(); scan.next(); ) {
            scan.row = scan.block.size;
        }
    }

    /** Verifies the checksums of a file. Blocks. */
    static void verify(RunFiles store, SegmentStore disk, long id) throws IOException {
        KeyRun run = open(store, id, disk.open(store.file(id)), new StateBudget(0), 0);
        try {
            run.verify();
        } finally {
            run.release();
        }
    }

    /** Reads all entries in order, without using the cache. The caller holds a reference. Owned by one thread; blocks. */
    final class Scan {
        private final ReadAhead ahead = new ReadAhead();
        private BlockFences group;
        private int nextBlock;

        Block block;
        int row;

        boolean next() throws IOException {
            if (block != null && ++row < block.size) {
                return true;
            }
            if (nextBlock == blocks) {
                return false;
            }
            group = nextBlock % BLOCKS_PER_GROUP == 0
                    ? readGroup(nextBlock / BLOCKS_PER_GROUP, KeyRun.this::read)
                    : group;
            block = block(
                    group,
                    nextBlock++,
                    (into, position) -> requireComplete(ahead.read(file, ByteBuffer.wrap(into), position)));
            row = 0;
            return true;
        }
    }

    /** @throws SegmentDeletedException if a merge has closed the run */
    void retain() throws SegmentDeletedException {
        if (references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new SegmentDeletedException("a run of the key index was merged");
        }
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            budget.indexes().remove(groups);
            budget.blocks().remove(cachedBlocks);
            cachedPages.close();
            try {
                file.close();
            } catch (IOException e) {
                // The file was only read, so nothing is lost.
            }
        }
    }
}
