package io.braid.log.remote;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The local copy of an object's non-batch entries. They depend on the leader's state during the upload, so a replica
 * cannot derive them from its own segments for an {@link IdenticalUpload}. Blocks.
 *
 * @param firstBatch the position of the object's first batch
 */
public record ObjectControls(ShardObjects shard, RemoteObject object, long firstBatch) {
    /** The size of an entry and of each header. Two headers precede the entries, and one follows them. */
    private static final int UNIT = 64;

    private Path file() {
        return shard.file(object.stored().name(), ".controls");
    }

    private int size() {
        return Math.toIntExact(firstBatch - 3 * UNIT);
    }

    /** Creates the file, unless the object has no such entries or their blocks are damaged. */
    public void download() throws IOException {
        if (size() == 0 || Files.exists(file())) {
            return;
        }
        BitSet blocks = new BitSet();
        blocks.set(0, ObjectFormat.blockOf(firstBatch) + 1);
        ByteBuffer head = ByteBuffer.allocate(blocks.length() * ObjectFormat.BLOCK_BYTES);
        if (!StoreException.succeeds(() -> object.download(blocks, (block, data) -> head.put(data)))) {
            return;
        }
        head.putInt(2 * UNIT + size(), Checksums.of(head.slice(2 * UNIT, size())));
        shard.create(file(), out -> DurableFiles.write(out, head.slice(2 * UNIT, size() + Integer.BYTES), 0));
    }

    /** Returns the entries, or empty if their file is missing or corrupt. */
    public Optional<List<ByteBuffer>> read() throws IOException {
        if (size() == 0) {
            return Optional.of(List.of());
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file()) ? Files.readAllBytes(file()) : new byte[0]);
        return bytes.limit() == size() + Integer.BYTES && bytes.getInt(size()) == Checksums.of(bytes.slice(0, size()))
                ? Optional.of(IntStream.range(0, size() / UNIT)
                        .mapToObj(i -> bytes.slice(i * UNIT, UNIT))
                        .toList())
                : Optional.empty();
    }
}
