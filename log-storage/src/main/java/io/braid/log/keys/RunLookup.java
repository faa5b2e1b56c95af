package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongSupplier;
import org.agrona.collections.IntArrayList;

/** Searches a {@link KeyRun}. Each step reads at most one block. Owned by one thread. */
final class RunLookup implements AutoCloseable {
    /** Identifies a block among all runs. */
    record BlockId(KeyRun run, int number) {}

    /** The work of reading a block, in bytes of records. */
    private static final int BLOCK_COST = 4 << 10;

    final KeyRun run;
    private final KeyRun.Source source;

    /** The blocks that one lookup has read, which the node's cache may have rejected. Cursors hold no blocks, so that their number does not determine the memory. */
    private final Map<BlockId, Block> cache;

    private Block recent;
    private int recentNumber = -1;
    private int cost;

    RunLookup(KeyRun run, Map<BlockId, Block> cache, boolean mayBlock) throws SegmentDeletedException {
        run.retain();
        this.run = run;
        this.cache = cache;
        this.source = mayBlock ? run::read : run::readCached;
    }

    /** Returns and resets the work of the blocks that were read. */
    int takeCost() {
        int taken = cost;
        cost = 0;
        return taken;
    }

    /**
     * Returns a cursor at the first entry that is not below the given one. Consecutive keys share blocks, so the search starts with the last block.
     *
     * @param hash returns the {@link KeyHash#wide} hash of the name, and is null to skip the filter
     * @return null if the filter lacks the name
     */
    private Cursor seek(byte[] name, LongSupplier hash, int partition, long offset) throws IOException {
        int row = recent == null ? 0 : recent.ceiling(name, partition, offset);
        if (row > 0 && row < recent.size) {
            return new Cursor(recentNumber, row);
        }
        BlockFences groups = run.directory;
        int group = hash == null ? groups.ceiling(name, partition, offset) : groups.ceiling(name, 0, 0);
        if (hash != null) {
            if (group == groups.size || !run.group(group, source).mayContain(hash.getAsLong())) {
                return null;
            }
            group = groups.isBelow(group, name, partition, offset) ? groups.ceiling(name, partition, offset) : group;
        }
        if (group == groups.size) {
            return new Cursor(run.blocks, 0);
        }
        int number = group * KeyRun.BLOCKS_PER_GROUP + run.group(group, source).ceiling(name, partition, offset);
        return new Cursor(number, block(number).ceiling(name, partition, offset));
    }

    private Block block(int number) throws IOException {
        if (number != recentNumber) {
            Block block = run.cachedBlock(number);
            recent = block != null ? block : read(number);
            recentNumber = number;
        }
        return recent;
    }

    private Block read(int number) throws IOException {
        BlockId id = new BlockId(run, number);
        Block block = cache.get(id);
        if (block == null) {
            block = run.readBlock(number, source);
            cache.put(id, block);
            cost += BLOCK_COST;
        }
        return block;
    }

    /** A position in the run, which may be before its first entry or after its last. */
    private final class Cursor {
        private int number;
        private int row;

        Cursor(int number, int row) {
            this.number = number;
            this.row = row;
        }

        void forward() throws IOException {
            if (++row == block(number).size) {
                number++;
                row = 0;
            }
        }

        void backward() throws IOException {
            if (--row < 0 && --number >= 0) {
                row = block(number).size - 1;
            }
        }

        /** Returns the block of the current entry, or null outside the run. */
        Block current() throws IOException {
            return number >= 0 && number < run.blocks ? block(number) : null;
        }
    }

    void addPartitions(byte[] name, LongSupplier hash, IntArrayList into) throws IOException {
        Cursor at = seek(name, hash, 0, 0);
        while (at != null && at.current() != null && at.current().hasName(at.row, name)) {
            int partition = at.current().partition(at.row);
            into.addInt(partition);
            at = seek(name, null, partition, Long.MAX_VALUE);
        }
    }

    /** Returns the first name that is not below a given one, or null. */
    byte[] ceiling(byte[] from) throws IOException {
        Cursor at = seek(from, null, 0, 0);
        Block block = at.current();
        return block == null ? null : Arrays.copyOfRange(block.bytes, block.nameAt(at.row), block.nameEnd(at.row));
    }

    /** Returns the candidates at and above a bound, or else those below it. Reads nothing before the first step. */
    Candidates candidates(byte[] name, LongSupplier hash, int partition, long bound, boolean ascending) {
        return new Candidates() {
            private Cursor at;

            @Override
            public long next() throws IOException {
                boolean first = at == null;
                at = first ? seek(name, hash, partition, bound) : at;
                if (at == null) {
                    return KeyLookup.END;
                }
                if (!ascending) {
                    at.backward();
                } else if (!first) {
                    at.forward();
                }
                Block block = at.current();
                return block != null && block.partition(at.row) == partition && block.hasName(at.row, name)
                        ? block.offset(at.row)
                        : KeyLookup.END;
            }

            @Override
            public RecordCopy copy(long doubts) throws IOException {
                return at.current().copy(at.row, run.vintage.doubts() == doubts);
            }

            @Override
            public byte[] referencedKey() throws IOException {
                return at.current().referencedKey(at.row);
            }
        };
    }

    @Override
    public void close() {
        run.release();
    }
}
