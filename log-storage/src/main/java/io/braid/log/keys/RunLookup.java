package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.agrona.collections.IntArrayList;

/** Searches a {@link KeyRun}. Each step reads at most one block. Owned by one thread. */
final class RunLookup implements AutoCloseable {
    /** Identifies a block among all runs. */
    record BlockId(KeyRun run, int number) {}

    final KeyRun run;
    private final KeyRun.Source source;

    /** Shared by the runs of one lookup. Cursors hold no blocks, so that their number does not determine the memory. */
    private final Map<BlockId, Block> cache;

    private Block recent;
    private int recentNumber = -1;

    RunLookup(KeyRun run, Map<BlockId, Block> cache, boolean mayBlock) throws SegmentDeletedException {
        run.retain();
        this.run = run;
        this.cache = cache;
        this.source = mayBlock ? run::read : run::readCached;
    }

    /** @param hash the {@link KeyHash#wide} hash of the name */
    boolean mayContain(byte[] name, long hash) throws IOException {
        int group = run.directory.ceiling(name, 0, 0);
        return group < run.directory.size && run.group(group, source).mayContain(hash);
    }

    private Block block(int number) throws IOException {
        if (number != recentNumber) {
            BlockId id = new BlockId(run, number);
            Block block = cache.get(id);
            if (block == null) {
                block = run.block(run.group(number / KeyRun.BLOCKS_PER_GROUP, source), number, source);
                cache.put(id, block);
            }
            recent = block;
            recentNumber = number;
        }
        return recent;
    }

    /** A position in the run, which may be before its first entry or after its last. */
    private final class Cursor {
        private int number;
        private int row;

        /** Starts at the first entry that is not below the given one. */
        Cursor(byte[] name, int partition, long offset) throws IOException {
            int group = run.directory.ceiling(name, partition, offset);
            if (group == run.directory.size) {
                number = run.blocks;
            } else {
                number = group * KeyRun.BLOCKS_PER_GROUP
                        + run.group(group, source).ceiling(name, partition, offset);
                row = block(number).ceiling(name, partition, offset);
            }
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

    void addPartitions(byte[] name, IntArrayList into) throws IOException {
        for (Cursor at = new Cursor(name, 0, 0);
                at.current() != null && at.current().hasName(at.row, name); ) {
            int partition = at.current().partition(at.row);
            into.addInt(partition);
            at = new Cursor(name, partition, Long.MAX_VALUE);
        }
    }

    /** Returns the first name that is not below a given one, or null. */
    byte[] ceiling(byte[] from) throws IOException {
        Cursor at = new Cursor(from, 0, 0);
        Block block = at.current();
        return block == null ? null : Arrays.copyOfRange(block.bytes, block.nameAt(at.row), block.nameEnd(at.row));
    }

    /** Returns the candidates at and above a bound, or else those below it. Reads nothing before the first step. */
    Candidates candidates(byte[] name, long hash, int partition, long bound, boolean ascending) {
        return new Candidates() {
            private Cursor at;

            @Override
            public long next() throws IOException {
                boolean first = at == null;
                if (first && !mayContain(name, hash)) {
                    return KeyLookup.END;
                }
                at = first ? new Cursor(name, partition, bound) : at;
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
