package io.braid.log.write;

import io.braid.log.disk.CLibrary;
import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import io.braid.log.disk.LocalFile;
import io.braid.log.disk.RangeReader;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import jnr.ffi.annotations.IgnoreError;
import net.openhft.posix.PosixAPI;
import org.agrona.BufferUtil;

/** The driver for the operating system's files. Stateless. */
public final class NativeDriver implements DiskDriver {
    private static final int O_RDONLY = 0;
    private static final int O_RDWR = 2;

    /** A smaller file is not worth a second descriptor. */
    private static final int MIN_CACHED_BYTES = 64 << 10;

    private static final Set<String> COPY_ON_WRITE = Set.of("apfs", "bcachefs", "btrfs", "zfs");

    @Override
    public long usableSpace(Path file) {
        return file.toFile().getUsableSpace(); // a FileStore would read the mount table first
    }

    @Override
    public boolean allocate(Path file, long from, long bytes) throws IOException {
        return Native.allocate(file, from, bytes);
    }

    @Override
    public boolean copiesOnWrite(FileStore store) {
        return COPY_ON_WRITE.contains(store.type());
    }

    @Override
    public DocumentQueue openQueue(Path directory, int firstSegment) {
        return new ChronicleDocuments(directory, firstSegment);
    }

    @Override
    public CachedPages openCached(Path file) {
        return file.toFile().length() < MIN_CACHED_BYTES ? CachedPages.NONE : NoWaitReads.open(file);
    }

    @Override
    public RangeReader openUncached(Path file) throws IOException {
        return LocalFile.openDirect(file);
    }

    @Override
    public FileChannel openUnbuffered(Path file, int blockBytes) throws IOException {
        Optional<FileChannel> direct = LocalFile.tryDirect(file, StandardOpenOption.WRITE, blockBytes);
        return direct.isPresent() ? direct.get() : DiskDriver.super.openUnbuffered(file, blockBytes);
    }

    /** The required functions of the C library. */
    public interface LibC {
        int fallocate(int fd, int mode, long offset, long length);
    }

    /**
     * Calls fallocate directly. On failure, Chronicle's binding falls back to posix_fallocate, which can spin forever
     * on a full tmpfs.
     */
    private static final class Native {
        /** Null if the system lacks the call, as macOS does. */
        private static final LibC LIB_C =
                CLibrary.bind(LibC.class, c -> c.fallocate(-1, 0, 0, 0)).orElse(null);

        static boolean allocate(Path file, long from, long bytes) throws IOException {
            int fd = LIB_C == null ? -1 : PosixAPI.posix().open(file.toString(), O_RDWR, 0);
            if (fd < 0) {
                Preallocation.checkExists(file);
                return false;
            }
            try {
                return LIB_C.fallocate(fd, 0, from, bytes) == 0;
            } finally {
                PosixAPI.posix().close(fd);
            }
        }
    }

    /** A function that older C libraries lack. */
    public interface NewerLibC {
        @IgnoreError
        long preadv2(int fd, long iovec, int count, long offset, int flags);
    }

    /** Reads with Linux's {@code RWF_NOWAIT}. On a file system without that flag, every read fails. Thread-safe. */
    private static final class NoWaitReads implements CachedPages {
        private static final int RWF_NOWAIT = 8;
        private static final int IOVEC_BYTES = 2 * Long.BYTES;

        /** Covers the fences of a key index, and a block with its largest record. */
        private static final int MAX_READ_BYTES = 40 << 10;

        /** Null if the system lacks the call. */
        private static final NewerLibC LIB_C =
                CLibrary.bind(NewerLibC.class, c -> c.preadv2(-1, 0, 0, 0, 0)).orElse(null);

        /** An iovec, followed by the space that it describes. */
        private static final ThreadLocal<ByteBuffer> BUFFERS = ThreadLocal.withInitial(
                () -> ByteBuffer.allocateDirect(IOVEC_BYTES + MAX_READ_BYTES).order(ByteOrder.nativeOrder()));

        private final int fd;

        private NoWaitReads(int fd) {
            this.fd = fd;
        }

        static CachedPages open(Path file) {
            int fd = LIB_C == null ? -1 : PosixAPI.posix().open(file.toString(), O_RDONLY, 0);
            return fd < 0 ? NONE : new NoWaitReads(fd);
        }

        @Override
        public boolean tryRead(byte[] into, int length, long position) {
            if (length > MAX_READ_BYTES) {
                return false;
            }
            ByteBuffer buffer = BUFFERS.get();
            long iovec = BufferUtil.address(buffer);
            buffer.putLong(0, iovec + IOVEC_BYTES).putLong(Long.BYTES, length);
            if (LIB_C.preadv2(fd, iovec, 1, position, RWF_NOWAIT) != length) {
                return false;
            }
            buffer.get(IOVEC_BYTES, into, 0, length);
            return true;
        }

        @Override
        public void close() {
            PosixAPI.posix().close(fd);
        }
    }
}
