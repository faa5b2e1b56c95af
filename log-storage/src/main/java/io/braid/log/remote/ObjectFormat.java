package io.braid.log.remote;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LocalFile;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.TransferBuffer;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/**
 * Converts between a sorted segment and an object. An object holds the segment's sections in blocks, followed by a
 * <em>tail</em>: the segment's index, and a table with the position, size and CRC32C of each block. A block is a zstd
 * frame if it is smaller than its data. Stateless; blocks.
 */
public final class ObjectFormat {
    public static final int BLOCK_BYTES = 128 << 10;

    /** The maximum number of blocks in one request, which fit in a {@link TransferBuffer}. */
    static final int REQUEST_BLOCKS = 16;

    static final int ROW_BYTES = 16;

    static final int ROW_SIZE = 8;
    static final int ROW_CRC = 12;
    static final int ZSTD_LEVEL = 1;
    private static final int TAIL_REQUEST_BYTES = 4 << 20;
    private static final ThreadLocal<ByteBuffer> DECOMPRESSED =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BLOCK_BYTES));

    private ObjectFormat() {}

    /** Receives the data of a verified block, which is valid only during the call. */
    interface BlockSink {
        void accept(int block, ByteBuffer data) throws IOException;

        /** Called when the response has arrived, before its blocks are verified and decompressed. */
        default void onResponse() {}
    }

    /** Receives verified blocks without decompression. */
    interface StoredBlockSink extends BlockSink {}

    public static int blockOf(long position) {
        return (int) (position / BLOCK_BYTES);
    }

    static int tableBytes(long dataBytes) {
        return (blockOf(dataBytes - 1) + 1) * ROW_BYTES;
    }

    /** Converts a sorted segment's file in place, which is possible because no block grows. */
    static StoredObject compress(FileChannel file, SegmentData segment, ObjectName name, long dataBytes, int indexBytes)
            throws IOException {
        ByteBuffer table = ByteBuffer.allocate(tableBytes(dataBytes));
        long end = 0;
        try (TransferBuffer buffer = TransferBuffer.acquire();
                ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(ZSTD_LEVEL)) {
            ByteBuffer frame = buffer.bytes().position(BLOCK_BYTES).slice();
            for (long at = 0; at < dataBytes; at += BLOCK_BYTES) {
                ByteBuffer data = buffer.bytes().limit((int) Math.min(BLOCK_BYTES, dataBytes - at));
                segment.read(file, data.duplicate(), at);
                ByteBuffer block = zstd.compress(frame.clear(), data.duplicate()) < data.limit() ? frame.flip() : data;
                table.putLong(end).putInt(block.limit()).putInt(Checksums.of(block));
                DurableFiles.write(file, block, end);
                end += block.limit();
            }
        }
        return writeTail(file, name, dataBytes, indexBytes, table, end);
    }

    /** Moves the segment's index to the end of the stored blocks, and appends the filled table. */
    static StoredObject writeTail(
            FileChannel file, ObjectName name, long dataBytes, int indexBytes, ByteBuffer table, long blocksEnd)
            throws IOException {
        ByteBuffer data = ByteBuffer.allocate(BLOCK_BYTES);
        CRC32C tail = new CRC32C();
        long end = blocksEnd;
        for (long at = dataBytes; at < dataBytes + indexBytes; at += BLOCK_BYTES) {
            read(file, data, at, dataBytes + indexBytes);
            tail.update(data.duplicate());
            if (end < at) {
                DurableFiles.write(file, data, end);
            }
            end += data.limit();
        }
        tail.update(table.flip());
        DurableFiles.write(file, table.flip(), end);
        file.truncate(end + table.limit());
        return new StoredObject(name, file.size(), dataBytes, indexBytes, (int) tail.getValue());
    }

    /**
     * Downloads consecutive blocks with one request.
     *
     * @param rows the table rows of these blocks
     */
    static void download(ObjectStore store, String key, StoredObject object, int first, ByteBuffer rows, BlockSink sink)
            throws IOException {
        int count = rows.limit() / ROW_BYTES;
        int length = 0;
        for (int i = 0; i < count; i++) {
            int size = rows.getInt(i * ROW_BYTES + ROW_SIZE);
            if (size <= 0 || size > object.blockBytes(first + i) || rows.getLong(0) < 0) {
                throw damaged(key, "block " + (first + i) + " has an invalid size or position");
            }
            length += size;
        }
        long position = rows.getLong(0);
        // An aligned range lets a directory store use direct I/O.
        int before = length < BLOCK_BYTES ? 0 : (int) (position % TransferBuffer.ALIGNMENT);
        int after = length < BLOCK_BYTES
                ? 0
                : Math.min(object.tailBytes(), Math.floorMod(-position - length, TransferBuffer.ALIGNMENT));
        try (TransferBuffer buffer = TransferBuffer.acquire()) {
            store.read(key, position - before, buffer.bytes().limit(before + length + after));
            sink.onResponse();
            unpack(key, object, first, rows, buffer.bytes().slice(before, length), sink);
        }
    }

    private static void unpack(
            String key, StoredObject object, int first, ByteBuffer rows, ByteBuffer bytes, BlockSink sink)
            throws IOException {
        for (int i = 0, at = 0; at < bytes.limit(); i++) {
            int size = rows.getInt(i * ROW_BYTES + ROW_SIZE);
            ByteBuffer block = bytes.slice(at, size);
            if (Checksums.of(block) != rows.getInt(i * ROW_BYTES + ROW_CRC)) {
                throw damaged(key, "block " + (first + i) + " has a CRC mismatch");
            }
            if (size < object.blockBytes(first + i) && !(sink instanceof StoredBlockSink)) {
                ByteBuffer data = DECOMPRESSED.get().clear();
                Zstd.decompress(data, block);
                block = data.flip();
            }
            sink.accept(first + i, block);
            at += size;
        }
    }

    /** Downloads an object's tail, which is valid only if this method returns. */
    static void downloadTail(ObjectStore store, String key, StoredObject object, OutputStream target)
            throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(Math.min(object.tailBytes(), TAIL_REQUEST_BYTES));
        CRC32C crc = new CRC32C();
        for (long at = object.tailPosition(); at < object.sizeBytes(); at += piece.limit()) {
            store.read(key, at, piece.clear().limit((int) Math.min(piece.capacity(), object.sizeBytes() - at)));
            crc.update(piece.flip());
            target.write(piece.array(), 0, piece.limit());
        }
        if ((int) crc.getValue() != object.tailCrc()) {
            throw damaged(key, "the index has a CRC mismatch");
        }
    }

    /** Downloads an entire object and verifies its checksums. */
    public static void verify(ObjectStore store, String key, StoredObject object) throws IOException {
        ByteArrayOutputStream tail = new ByteArrayOutputStream(object.tailBytes());
        downloadTail(store, key, object, tail);
        ByteBuffer bytes = ByteBuffer.wrap(tail.toByteArray());
        for (int first = 0; first < object.blocks(); first += REQUEST_BLOCKS) {

            download(store, key, object, first, object.requestRows(bytes, first), (block, data) -> {});
        }
    }

    static StoreException damaged(String key, String reason) {
        return new StoreException(StoreException.Kind.DAMAGED, "object " + key + " is damaged: " + reason);
    }

    /** Replaces the contents of a buffer with as much of a range as fits. */
    static void read(FileChannel file, ByteBuffer buffer, long position, long end) throws IOException {
        if (!LocalFile.read(file, buffer.clear().limit((int) Math.min(buffer.capacity(), end - position)), position)) {
            throw new EOFException("the file ends before position " + end);
        }
        buffer.flip();
    }
}
