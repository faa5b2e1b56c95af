package io.braid.log.remote;

import io.braid.log.disk.DurableFiles;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/** Reads the intact parts of a corrupt or missing object, and stores its replacement. Blocks. */
public record DamagedObject(ObjectStore store, ShardKeys keys, StoredObject stored) {
    /** Downloads the index file into a log's directory. Returns false if the index is lost. */
    public boolean downloadIndex(Path directory) throws IOException {
        ByteArrayOutputStream tail = new ByteArrayOutputStream();
        boolean intact = StoreException.succeeds(
                () -> ObjectFormat.downloadTail(store, keys.segment(stored.name()), stored, tail));
        if (intact) {
            Files.write(indexFile(directory), tail.toByteArray());
        }
        return intact;
    }

    /** Writes the segment's sections to a file after {@link #downloadIndex}, and returns the corrupt blocks, which are holes. */
    public BitSet downloadBlocks(Path directory, FileChannel file) throws IOException {
        ByteBuffer tail = ByteBuffer.wrap(Files.readAllBytes(indexFile(directory)));
        BitSet holes = new BitSet();
        holes.set(0, stored.blocks());
        ObjectFormat.BlockSink sink = (block, data) -> {
            DurableFiles.write(file, data, (long) block * ObjectFormat.BLOCK_BYTES);
            holes.clear(block);
        };
        for (int next = 0; next < stored.blocks(); ) {
            int first = next;
            ByteBuffer rows = stored.requestRows(tail, first);
            next = StoreException.succeeds(
                            () -> ObjectFormat.download(store, keys.segment(stored.name()), stored, first, rows, sink))
                    ? first + ObjectFormat.REQUEST_BLOCKS
                    : holes.nextSetBit(first) + 1;
        }
        return holes;
    }

    /** Converts a sorted segment in place and uploads it, under a name on which all nodes of a restore agree. */
    public StoredObject replace(Path segment, long dataBytes, int indexBytes, ObjectStore target, ShardKeys targetKeys)
            throws IOException {
        ObjectName name = new ObjectName(stored.name().epoch(), stored.name().id() + 1);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            StoredObject replacement = ObjectFormat.compress(file, SegmentData.FILE, name, dataBytes, indexBytes);
            target.put(targetKeys.segment(name), new ShardObjects.FileContent(segment, replacement.sizeBytes()));
            return replacement;
        }
    }

    private Path indexFile(Path directory) {
        return new ShardObjects(RemoteStorage.NONE, keys.shard(), directory).file(stored.name(), ".idx");
    }
}
