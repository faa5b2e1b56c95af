package io.braid.log.remote;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.ReopeningReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * A replica's access to one archived segment. The object's tail is a local index file, so only batches are ever
 * downloaded for a reader. Thread-safe; blocks.
 */
public final class RemoteObject implements SegmentStore {
    private final ShardObjects shard;
    private final StoredObject stored;
    private final ObjectHealth health;
    private volatile KeptBlocks kept;

    /** Whether a reader has found a corrupt batch, so that the store takes precedence over the kept blocks. */
    private volatile boolean distrusted;

    RemoteObject(ShardObjects shard, StoredObject stored) throws IOException {
        this.shard = shard;
        this.stored = stored;
        this.health = new ObjectHealth(shard, this);
        this.kept = KeptBlocks.open(blocksFile(), stored);
    }

    public StoredObject stored() {
        return stored;
    }

    /** Returns the path by which {@link #open} identifies the segment. No file has that path. */
    public Path segmentPath() {
        return shard.file(stored.name(), ".log");
    }

    public Path indexFile() {
        return shard.file(stored.name(), ".idx");
    }

    public Path blocksFile() {
        return shard.file(stored.name(), ".blocks");
    }

    public ObjectHealth health() {
        return health;
    }

    String key() {
        return shard.keys().segment(stored.name());
    }

    @Override
    public RangeReader open(Path file) throws IOException {
        return file.equals(segmentPath())
                ? new ObjectReader(this, shard.remote().cache())
                : new IndexReader(ReopeningReader.open(LOCAL, file), stored.indexBytes());
    }

    /** Reads an index file as if it had no block table. */
    private record IndexReader(RangeReader file, long size) implements RangeReader {
        @Override
        public boolean read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Downloads the index file, and replaces any existing one. */
    public void downloadIndex() throws IOException {
        try {
            shard.create(
                    indexFile(),
                    file -> ObjectFormat.downloadTail(
                            shard.remote().store(), key(), stored, Channels.newOutputStream(file)));
        } catch (StoreException e) {
            health.onFailedRead(e);
            throw e;
        }
    }

    /** Reads the entire index file and returns whether it matches the object. */
    public boolean hasIntactIndex() throws IOException {
        return Files.exists(indexFile())
                && Checksums.of(ByteBuffer.wrap(Files.readAllBytes(indexFile()))) == stored.tailCrc();
    }

    /** Downloads the blocks {@code [first, end)} with one request. */
    void download(int first, int end, ObjectFormat.BlockSink sink) throws IOException {
        ByteBuffer rows = ByteBuffer.allocate((end - first) * ObjectFormat.ROW_BYTES);
        try (FileChannel index = FileChannel.open(indexFile())) {
            ObjectFormat.read(
                    index, rows, stored.indexBytes() + (long) first * ObjectFormat.ROW_BYTES, stored.tailBytes());
        } catch (NoSuchFileException e) {
            throw new SegmentDeletedException("object " + stored.name() + " has left the archive");
        }
        try {
            ObjectFormat.download(shard.remote().store(), key(), stored, first, rows, sink);
        } catch (StoreException e) {
            health.onFailedRead(e);
            throw e;
        }
    }

    /** Downloads any blocks with few requests. */
    void download(BitSet blocks, ObjectFormat.BlockSink sink) throws IOException {
        for (int first = blocks.nextSetBit(0); first >= 0; ) {
            int end = Math.min(blocks.nextClearBit(first), first + ObjectFormat.REQUEST_BLOCKS);
            download(first, end, sink);
            first = blocks.nextSetBit(end);
        }
    }

    /** Returns the kept blocks that readers use. */
    KeptBlocks kept() {
        return needsNewCopy() ? KeptBlocks.NONE : kept;
    }

    /** Returns whether the kept blocks may be corrupt, and the store can replace them. */
    public boolean needsNewCopy() {
        return distrusted && !health.isDamaged();
    }

    /** Returns the blocks that are on the local disk regardless of the cache. */
    public BitSet keptBlocks() {
        return kept.blocks();
    }

    /** Returns the size of the index file and the kept blocks. */
    public long localBytes() {
        return stored.tailBytes() + Math.min(stored.dataBytes(), (long) kept.count() * ObjectFormat.BLOCK_BYTES);
    }

    /** Keeps exactly these blocks on the local disk, and downloads the missing ones. */
    public void keep(BitSet blocks) throws IOException {
        if (!blocks.isEmpty()) {
            shard.create(blocksFile(), file -> write(blocks, file));
        }
        shard.unlessClosed(() -> {
            if (blocks.isEmpty()) {
                Files.deleteIfExists(blocksFile());
            }
            replace(KeptBlocks.open(blocksFile(), stored));
            distrusted = false;
            return null;
        });
    }

    /** Leaves the file until {@link #keep} has replaced it, because it may be the last copy of the other batches. */
    @Override
    public void discardCopy() {
        distrusted = true;
    }

    private void write(BitSet blocks, FileChannel file) throws IOException {
        ObjectFormat.BlockSink sink =
                (block, data) -> DurableFiles.write(file, data, (long) block * ObjectFormat.BLOCK_BYTES);
        ByteBuffer buffer = ByteBuffer.allocate(ObjectFormat.BLOCK_BYTES);
        for (int first = blocks.nextSetBit(0); first >= 0; ) {
            int end = first + 1;
            if (kept().read(buffer.clear().limit(stored.blockBytes(first)), (long) first * ObjectFormat.BLOCK_BYTES)) {
                sink.accept(first, buffer.flip());
            } else {
                end = Math.min(blocks.nextClearBit(first), first + ObjectFormat.REQUEST_BLOCKS);
                download(first, end, sink);
            }
            first = blocks.nextSetBit(end);
        }
        DurableFiles.write(file, KeptBlocks.trailer(blocks, stored), stored.dataBytes());
    }

    private void replace(KeptBlocks next) throws IOException {
        KeptBlocks previous = kept;
        kept = next;
        previous.close();
    }

    void close() throws IOException {
        replace(KeptBlocks.NONE);
        shard.remote().cache().erase(this);
    }
}
