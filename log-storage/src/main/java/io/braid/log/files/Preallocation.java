package io.braid.log.files;

import io.braid.log.disk.LogFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import jnr.ffi.LibraryLoader;
import net.openhft.posix.PosixAPI;

/**
 * Creates a segment file ahead of time with all blocks allocated, so that a full disk causes an exception here instead
 * of a fault in mapped memory. Stateless and thread-safe; takes up to tens of milliseconds.
 */
public final class Preallocation {
    private static final int O_RDWR = 2;

    /**
     * The number of leading bytes to write, so that the first mapped pages are already cached and page faults trigger
     * no read-around.
     */
    private static final int HEAD_BYTES = 64 << 10;

    private Preallocation() {}

    /**
     * Creates {@code file} with {@code allocatedBytes} of blocks, followed by a hole up to {@code lengthBytes} that
     * Chronicle maps but never writes.
     *
     * @throws LogFullException if there is no space; no file is left behind
     */
    public static void allocate(Path file, long allocatedBytes, long lengthBytes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                allocateBlocks(temporary, allocatedBytes);
                channel.write(ByteBuffer.allocateDirect(HEAD_BYTES), 0);
                if (lengthBytes > allocatedBytes) {
                    channel.write(ByteBuffer.allocate(1), lengthBytes - 1);
                }
            }
            Files.move(temporary, file);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            if (isNoSpace(e)) {
                throw new LogFullException("no space for a segment of " + allocatedBytes + " bytes: " + e.getMessage());
            }
            throw e;
        }
    }

    public static boolean isNoSpace(IOException e) {
        String message = String.valueOf(e.getMessage());
        return e instanceof LogFullException
                || message.contains("No space left")
                || message.contains("Disk quota exceeded");
    }

    private static void allocateBlocks(Path file, long bytes) throws IOException {
        long usable = file.toFile().getUsableSpace(); // a FileStore would read the mount table first
        if (usable < bytes) {
            throw new LogFullException("no space left: " + usable + " bytes free, " + bytes + " needed");
        }
        if (!Native.allocate(file, bytes)) {
            // The cause is unknown. Writing either succeeds or reports the real error.
            writeZeros(file, bytes);
        }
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
        private static final LibC LIB_C = load();

        private static LibC load() {
            try {
                return LibraryLoader.create(LibC.class).failImmediately().load("c");
            } catch (RuntimeException | LinkageError e) {
                return (fd, mode, offset, length) -> -1;
            }
        }

        static boolean allocate(Path file, long bytes) throws IOException {
            PosixAPI posix = PosixAPI.posix();
            int fd = posix.open(file.toString(), O_RDWR, 0);
            if (fd < 0) {
                throw new IOException("cannot open " + file);
            }
            try {
                return LIB_C.fallocate(fd, 0, 0, bytes) == 0;
            } finally {
                posix.close(fd);
            }
        }
    }

    /** The fallback for file systems without fallocate. */
    private static void writeZeros(Path file, long bytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(64 << 10);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (long at = 0; at < bytes; ) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
                at += channel.write(zeros, at);
            }
        }
    }
}
