package io.braid.log.remote;

import com.github.luben.zstd.ZstdCompressCtx;
import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LocalFile;
import io.braid.log.store.TransferBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * Uploads a damaged object again under its own key. Every block must match its original checksum, so any replica may do
 * this at any time, and the restore points that name the object become intact too. Requires {@link RemoteWaits}; blocks.
 */
public record IdenticalUpload(ShardObjects shard, RemoteObject object) {
    private interface Source {
        /** Fills {@code target} with the data of one block, or returns false. */
        boolean read(ByteBuffer target, long position) throws IOException;
    }

    /** Returns false if the replica does not keep the damaged blocks. */
    public boolean fromKeptBlocks() throws IOException {
        BitSet absent = object.health().damagedBlocks().get(0, object.stored().blocks());
        absent.andNot(object.keptBlocks());
        return absent.isEmpty() && upload(object.kept()::read);
    }

    /** Returns false if the damaged blocks differ in the rebuilt segment. */
    public boolean fromSegment(Path rebuilt) throws IOException {
        try (FileChannel file = FileChannel.open(rebuilt)) {
            return upload((target, position) -> LocalFile.read(file, target, position));
        }
    }

    private boolean upload(Source source) throws IOException {
        StoredObject stored = object.stored();
        ByteBuffer tail = ByteBuffer.wrap(Files.readAllBytes(object.indexFile()));
        if (Checksums.of(tail) != stored.tailCrc()) {
            return false;
        }
        ByteBuffer table = tail.slice(stored.indexBytes(), stored.tailBytes() - stored.indexBytes());
        RemoteStorage remote = shard.remote();
        Path path = remote.scratchFile(remote.newName(0).toString());
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ObjectFormat.StoredBlockSink sink =
                    (block, bytes) -> DurableFiles.write(file, bytes, table.getLong(block * ObjectFormat.ROW_BYTES));
            BitSet absent = copyMatching(source, table, sink);
            if (absent.intersects(object.health().damagedBlocks())) {
                return false;
            }
            object.download(absent, sink);
            DurableFiles.write(file, tail, stored.tailPosition());
            RemoteWaits.await(remote.request(
                    () -> remote.store().put(object.key(), new ShardObjects.FileContent(path, stored.sizeBytes()))));
            object.health().onUploaded();
            return true;
        } finally {
            Files.deleteIfExists(path);
        }
    }

    /** Returns the blocks that the source cannot reproduce. */
    private BitSet copyMatching(Source source, ByteBuffer table, ObjectFormat.StoredBlockSink sink) throws IOException {
        BitSet absent = object.health().dataBlocks();
        try (TransferBuffer buffer = TransferBuffer.acquire();
                ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(ObjectFormat.ZSTD_LEVEL)) {
            ByteBuffer frame = buffer.bytes().position(ObjectFormat.BLOCK_BYTES).slice();
            for (int block = 0; block < object.stored().blocks(); block++) {
                int row = block * ObjectFormat.ROW_BYTES;
                int size = table.getInt(row + ObjectFormat.ROW_SIZE);
                ByteBuffer bytes = buffer.bytes().limit(object.stored().blockBytes(block));
                if (!source.read(bytes.duplicate(), (long) block * ObjectFormat.BLOCK_BYTES)) {
                    continue;
                }
                if (size < bytes.limit()) {
                    zstd.compress(frame.clear(), bytes);
                    bytes = frame.flip();
                }
                if (bytes.limit() == size && Checksums.of(bytes) == table.getInt(row + ObjectFormat.ROW_CRC)) {
                    sink.accept(block, bytes);
                    absent.clear(block);
                }
            }
        }
        return absent;
    }
}
