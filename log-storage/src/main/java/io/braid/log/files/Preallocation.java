package io.braid.log.files;

import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LogFullException;
import io.braid.log.disk.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Creates a segment file ahead of time and allocates its blocks, so that a full disk causes an exception here instead
 * of a fault in mapped memory. Stateless and thread-safe; takes up to tens of milliseconds.
 */
public final class Preallocation {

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
    public static void allocate(DiskDriver driver, Path file, long allocatedBytes, long lengthBytes)
            throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            try (FileChannel channel = DurableFiles.create(temporary)) {
                allocateRange(driver, temporary, 0, allocatedBytes);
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
        return e instanceof LogFullException
                || SystemError.NO_SPACE.matches(e)
                || SystemError.QUOTA_EXCEEDED.matches(e);
    }

    /** Allocates the blocks of a range, which must hold no data because it may be overwritten with zeros. */
    public static void allocateRange(DiskDriver driver, Path file, long from, long to) throws IOException {
        long bytes = to - from;
        long usable = driver.usableSpace(file);
        if (usable == 0) {
            checkExists(file);
        }
        if (usable < bytes) {
            throw new LogFullException("no space left: " + usable + " bytes free, " + bytes + " needed");
        }
        if (!driver.allocate(file, from, bytes)) {
            // The cause is unknown. Writing either succeeds or reports the real error.
            writeZeros(file, from, to);
        }
    }

    /** Distinguishes a file that was deleted meanwhile from a full or failed disk. */
    public static void checkExists(Path file) throws NoSuchFileException {
        if (Files.notExists(file)) {
            throw new NoSuchFileException(file.toString());
        }
    }

    /** The fallback for systems without fallocate. */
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
