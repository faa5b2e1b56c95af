package io.braid.log.write;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.file.Path;
import jnr.ffi.LibraryLoader;
import net.openhft.posix.PosixAPI;

/** The driver for the operating system's files. Stateless. */
public final class NativeDriver implements DiskDriver {
    private static final int O_RDWR = 2;

/** A smaller file is not worth a second descriptor. */
private static final int MIN_CACHED_BYTES = 64 << 10;

    @Override
    public long usableSpace(Path file) {
        return file.toFile().getUsableSpace(); // a FileStore would read the mount table first
    }

    @Override
    public boolean allocate(Path file, long from, long bytes) throws IOException {
        return Native.allocate(file, from, bytes);
    }

    @Override
    public DocumentQueue openQueue(Path directory, int firstSegment) {
        return new ChronicleDocuments(directory, firstSegment);
    }

    @Override public CachedPages openCached(Path file) { return file.toFile().length() < MIN_CACHED_BYTES ? CachedPages.NONE : NativeCachedPages.open(file); }

/** The required functions of the C library. */
    public interface LibC {
        int fallocate(int fd, int mode, long offset, long length);
    }

    /**
     * Calls fallocate directly. On failure, Chronicle's binding falls back to posix_fallocate, which can spin forever
     * on a full tmpfs.
     */
    private static final class Native {
        private static final LibC LIB_C = load();

        private static LibC load() {
            try {
                return LibraryLoader.create(LibC.class).failImmediately().load("c");
            } catch (RuntimeException | LinkageError e) {
                return (fd, mode, offset, length) -> -1;
            }
        }

        static boolean allocate(Path file, long from, long bytes) throws IOException {
            PosixAPI posix = PosixAPI.posix();
            int fd = posix.open(file.toString(), O_RDWR, 0);
            if (fd < 0) {
                Preallocation.checkExists(file);
                throw new IOException("cannot open " + file);
            }
            try {
                return LIB_C.fallocate(fd, 0, from, bytes) == 0;
            } finally {
                posix.close(fd);
            }
        }
    }
}
