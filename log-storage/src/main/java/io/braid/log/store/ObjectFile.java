package io.braid.log.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file of a {@link DirectoryStore}. Large aligned transfers use direct I/O where the file system supports it, because
 * the page cache would cost several times as much CPU, and would evict recent records. Owned by one thread; blocks.
 */
final class ObjectFile implements Closeable {
    /** Limits the native buffer through which the JDK copies a heap buffer, and which each thread retains. */
    private static final int CHUNK_BYTES = 256 << 10;

    private static final int MIN_DIRECT_BYTES = 32 << 10;
    private static final OpenOption DIRECT = directOption();

    private final Path path;
    private final StandardOpenOption access;
    private final FileChannel buffered;
    private FileChannel direct;
    private boolean supportsDirect = DIRECT != null;

    /** Opens an existing file for either reading or writing. */
    ObjectFile(Path path, StandardOpenOption access) throws IOException {
        this.path = path;
        this.access = access;
        this.buffered = FileChannel.open(path, access);
    }

    /** Uses reflection, because the compiler warns about the module jdk.unsupported. */
    private static OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    long size() throws IOException {
        return buffered.size();
    }

    /** Reads or writes the remaining bytes of a buffer without changing its position. Returns false if the file ends earlier. */
    boolean transfer(ByteBuffer buffer, long position) throws IOException {
        ByteBuffer bytes = buffer.slice();
        for (int done = transferDirectly(bytes, position); done < bytes.limit(); ) {
            int length =
                    transfer(buffered, bytes.slice(done, Math.min(CHUNK_BYTES, bytes.limit() - done)), position + done);
            if (length < 0) {
                return false;
            }
            done += length;
        }
        return true;
    }

    private int transfer(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        return access == StandardOpenOption.READ ? channel.read(bytes, position) : channel.write(bytes, position);
    }

    /** Returns the number of leading bytes that were transferred. */
    private int transferDirectly(ByteBuffer bytes, long position) {
        int length = bytes.limit() & -TransferBuffer.ALIGNMENT;
        if (!supportsDirect
                || length < MIN_DIRECT_BYTES
                || position % TransferBuffer.ALIGNMENT != 0
                || !bytes.isDirect()
                || bytes.alignmentOffset(0, TransferBuffer.ALIGNMENT) != 0) {
            return 0;
        }
        try {
            direct = direct == null ? FileChannel.open(path, access, DIRECT) : direct;
            return Math.max(0, transfer(direct, bytes.slice(0, length), position));
        } catch (IOException | UnsupportedOperationException e) {
            supportsDirect = false; // The buffered transfer reports a real failure.
            return 0;
        }
    }

    void fsync() throws IOException {
        buffered.force(true);
    }

    @Override
    public void close() throws IOException {
        try (buffered) {
            if (direct != null) {
                direct.close();
            }
        }
    }
}
