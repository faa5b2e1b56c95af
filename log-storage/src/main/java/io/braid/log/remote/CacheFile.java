package io.braid.log.remote;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LocalFile;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/** The file of a {@link BlockCache}, with one block per slot. A failure affects only archived reads. Thread-safe. */
final class CacheFile implements AutoCloseable {
    /** The unit of verification. A read of a few bytes transfers at most two pages. */
    private static final int PAGE_BYTES = 8 << 10;

    private static final ThreadLocal<ByteBuffer> PAGES =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(ObjectFormat.BLOCK_BYTES));

    private final RemoteStorage remote;
    private FileChannel file;
    private boolean closed;

    CacheFile(RemoteStorage remote) {
        this.remote = remote;
    }

    /**
     * Fills {@code target} from a slot, and returns false if the slot is corrupt.
     *
     * @param crcs the block's {@link #checksums}
     */
    boolean read(int slot, int[] crcs, int blockBytes, int offset, ByteBuffer target) throws StoreException {
        int start = offset - offset % PAGE_BYTES;
        int end = Math.min(blockBytes, (offset + target.remaining() + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES);
        ByteBuffer pages = PAGES.get().clear().limit(end - start);
        try {
            if (!LocalFile.read(channel(), pages, (long) slot * ObjectFormat.BLOCK_BYTES + start)) {
                return false;
            }
        } catch (IOException e) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "cannot read the cache of archived data", e);
        }
        int[] found = checksums(pages.flip());
        int first = start / PAGE_BYTES;
        if (!Arrays.equals(found, 0, found.length, crcs, first, first + found.length)) {
            return false;
        }
        target.put(pages.slice(offset - start, target.remaining()));
        return true;
    }

    /** Returns the CRC32C of each page. */
    static int[] checksums(ByteBuffer data) {
        int[] crcs = new int[(data.remaining() + PAGE_BYTES - 1) / PAGE_BYTES];
        Arrays.setAll(crcs, page -> {
            int at = data.position() + page * PAGE_BYTES;
            return Checksums.of(data.slice(at, Math.min(PAGE_BYTES, data.limit() - at)));
        });
        return crcs;
    }

    /** Fills the entire slot, because its previous block may have been longer and hold erased records. */
    void write(int slot, ByteBuffer data) throws StoreException {
        try {
            long position = (long) slot * ObjectFormat.BLOCK_BYTES;
            int size = data.remaining();
            DurableFiles.write(channel(), data, position);
            DurableFiles.write(channel(), ByteBuffer.allocate(ObjectFormat.BLOCK_BYTES - size), position + size);
        } catch (IOException e) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "cannot write the cache of archived data: " + e, e);
        }
    }

    /** Returns the file, and reopens it if an interrupt has closed it. */
    private synchronized FileChannel channel() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (file == null || !file.isOpen()) {
            file = FileChannel.open(
                    remote.scratchFile("cache"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
        }
        return file;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (file != null) {
            file.close();
        }
    }
}
