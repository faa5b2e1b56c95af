package io.braid.log.files;

import io.braid.log.disk.LogFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import jnr.ffi.LibraryLoader;
import net.openhft.posix.PosixAPI;

/**
 * Creates a segment file ahead of time and allocates its blocks, so that a full disk causes an exception here instead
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
     * Creates {@code file} with {@code allocatedBytes} of blocks, followed by a hole up to {@code lengthBytes}.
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
                allocateRange(temporary, 0, allocatedBytes);
                channel.write(ByteBuffer.allocate(HEAD_BYTES), 0);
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

    /** Allocates the blocks of a range, which must hold no data because it may be overwritten with zeros. */
    public static void allocateRange(Path file, long from, long to) throws IOException {
        long bytes = to - from;
        long usable = file.toFile().getUsableSpace(); // a FileStore would read the mount table first
        if (usable == 0) {
            checkExists(file);
        }
        if (usable < bytes) {
            throw new LogFullException("no space left: " + usable + " bytes free, " + bytes + " needed");
        }
        if (!Native.allocate(file, from, bytes)) {
            // The cause is unknown. Writing either succeeds or reports the real error.
            writeZeros(file, from, to);
        }
    }

    /** Distinguishes a file that was deleted meanwhile from a full or failed disk. */
    private static void checkExists(Path file) throws NoSuchFileException {
        if (Files.notExists(file)) {
            throw new NoSuchFileException(file.toString());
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

        static boolean allocate(Path file, long from, long bytes) throws IOException {
            PosixAPI posix = PosixAPI.posix();
            int fd = posix.open(file.toString(), O_RDWR, 0);
            if (fd < 0) {
                checkExists(file);
                throw new IOException("cannot open " + file);
            }
            try {
                return LIB_C.fallocate(fd, 0, from, bytes) == 0;
            } finally {
                posix.close(fd);
            }
        }
    }

    /** The fallback for file systems without fallocate. */
    private static void writeZeros(Path file, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(64 << 10);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (long at = from; at < to; ) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
                at += channel.write(zeros, at);
            }
        }
    }
}
