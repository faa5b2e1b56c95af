package io.braid.log.remote;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.ReopeningReader;
import io.braid.log.disk.SegmentStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;

/**
 * The blocks of an object that a replica keeps on its disk. The file is sparse, has the decompressed blocks at their
 * positions in the segment, and ends with their bitmap and its CRC32C. Immutable and thread-safe.
 */
public final class KeptBlocks implements Closeable {
    static final KeptBlocks NONE = new KeptBlocks(new BitSet(), null);

    private final BitSet blocks;
    private final RangeReader file;

    private KeptBlocks(BitSet blocks, RangeReader file) {
        this.blocks = blocks;
        this.file = file;
    }

    /** Opens a file. A corrupt one is deleted, because its blocks can be downloaded again. */
    static KeptBlocks open(Path path, StoredObject object) throws IOException {
        if (!Files.exists(path)) {
            return NONE;
        }
        RangeReader file = ReopeningReader.open(SegmentStore.LOCAL, path);
        Optional<BitSet> blocks = bitmap(file, object);
        if (blocks.isPresent()) {
            return new KeptBlocks(blocks.get(), file);
        }
        file.close();
        Files.delete(path);
        return NONE;
    }

    /** Returns the blocks in a file, or empty if its trailer is corrupt. */
    public static Optional<BitSet> bitmap(RangeReader file, StoredObject object) throws IOException {
        ByteBuffer trailer = trailer(new BitSet(), object);
        boolean complete = file.read(trailer, object.dataBytes());
        BitSet blocks = BitSet.valueOf(trailer.clear().slice(0, trailer.limit() - Integer.BYTES));
        return complete && trailer.equals(trailer(blocks, object)) ? Optional.of(blocks) : Optional.empty();
    }

    static ByteBuffer trailer(BitSet blocks, StoredObject object) {
        int length = (object.blocks() + Byte.SIZE - 1) / Byte.SIZE;
        ByteBuffer trailer = ByteBuffer.allocate(length + Integer.BYTES).put(0, blocks.toByteArray());
        return trailer.putInt(length, Checksums.of(trailer.slice(0, length)));
    }

    BitSet blocks() {
        return (BitSet) blocks.clone();
    }

    int count() {
        return blocks.cardinality();
    }

    boolean has(int block) {
        return blocks.get(block);
    }

    /** Fills {@code target} from one block. Returns false if the block is not kept or the file has just been replaced. */
    boolean read(ByteBuffer target, long position) throws IOException {
        try {
            return has(ObjectFormat.blockOf(position)) && file.read(target, position);
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (ClosedChannelException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
