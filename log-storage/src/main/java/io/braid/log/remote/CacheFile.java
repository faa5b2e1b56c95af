package io.braid.log.remote;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LocalFile;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/** The file of a {@link BlockCache}, with one block per slot. A failure affects only archived reads. Thread-safe. */
final class CacheFile implements AutoCloseable {
    private final RemoteStorage remote;
    private FileChannel file;
    private boolean closed;

    CacheFile(RemoteStorage remote) {
        this.remote = remote;
    }

    /** Returns false if the slot is unreadable, so that its block must be downloaded again. */
    boolean read(int slot, int offset, ByteBuffer target) {
        try {
            return LocalFile.read(channel(), target, (long) slot * ObjectFormat.BLOCK_BYTES + offset);
        } catch (IOException e) {
            return false;
        }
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
