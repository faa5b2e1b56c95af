package io.braid.log.damage;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.LocalFile;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads files in aligned blocks that bypass the page cache, so that a check sees the disk's bytes and evicts nothing. Unlike other
 * readers, each of its readers belongs to one thread. Blocks.
 *
 * @param budget is charged before each read from the disk
 */
public record UncachedStore(DiskDriver driver, CompactionBudget budget) implements SegmentStore {
    private static final int BLOCK_BYTES = LocalFile.DIRECT_BLOCK_BYTES;
    private static final ThreadLocal<Block> BLOCKS = ThreadLocal.withInitial(Block::new);

    /** The block that a thread read last. */
    private static final class Block {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
        RangeReader file;
        long start;
    }

    @Override
    public RangeReader open(Path path) throws IOException {
        RangeReader file = driver.openUncached(path);
        return new RangeReader() {
            @Override
            public long size() throws IOException {
                return file.size();
            }

            @Override
            public boolean read(ByteBuffer target, long position) throws IOException {
                for (long at = position; target.hasRemaining(); ) {
                    int from = (int) (at % BLOCK_BYTES);
                    ByteBuffer block = block(file, at - from);
                    int length = Math.min(target.remaining(), block.limit() - from);
                    if (length <= 0) {
                        return false;
                    }
                    target.put(block.slice(from, length));
                    at += length;
                }
                return true;
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    @SuppressWarnings("ReferenceEquality")
    private ByteBuffer block(RangeReader file, long start) throws IOException {
        Block block = BLOCKS.get();
        if (block.file != file || block.start != start) {
            block.file = null;
            budget.spend(Math.max(0, Math.min(BLOCK_BYTES, file.size() - start)));
            file.read(block.bytes.clear().limit(BLOCK_BYTES), start);
            block.bytes.flip();
            block.file = file;
            block.start = start;
        }
        return block.bytes;
    }
}
