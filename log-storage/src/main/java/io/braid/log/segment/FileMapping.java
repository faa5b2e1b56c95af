package io.braid.log.segment;

import io.braid.log.disk.CorruptBatchException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import net.openhft.posix.PosixAPI;
import org.agrona.BufferUtil;

/**
 * A read-only memory mapping of up to 2 GiB of a segment file, which avoids the copy of a read call. It is unmapped
 * explicitly, because a deleted file keeps its disk space while it is mapped. Thread-safe.
 */
public final class FileMapping {
    /** The mapping of a file that cannot be mapped. It covers no bytes. */
    static final FileMapping NONE = new FileMapping(null, false);

    private static final int MADV_WILLNEED = 3;
    private static final long PAGE_BYTES = 4096;

    /** {@link #wasResident} checks windows of 2^18 bytes, and keeps each result for this long. */
    private static final long RESIDENCY_NS = 200_000_000;

    private static final int WINDOW_SHIFT = 18;

    private final MappedByteBuffer bytes;

    /** False on a simulated file system, whose mappings the kernel cannot prefetch. */
    private final boolean inKernel;

    /** The time of each window's last check, with the result in the lowest bit. A race only repeats a check. */
    private long[] windowChecks;

    private FileMapping(MappedByteBuffer bytes, boolean inKernel) {
        this.bytes = bytes;
        this.inKernel = inKernel;
    }

    static FileMapping of(Path path, FileChannel file) throws IOException {
        try {
            return new FileMapping(
                    file.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(file.size(), Integer.MAX_VALUE)),
                    path.getFileSystem().equals(FileSystems.getDefault()));
        } catch (UnsupportedOperationException e) {
            return NONE;
        }
    }

    public boolean covers(long position, long length) {
        return bytes != null && position + length <= bytes.capacity();
    }

    /** Returns a big-endian slice of the file, which must not be accessed after {@link #unmap}. */
    public ByteBuffer range(long position, int length) {
        return bytes.slice((int) position, length);
    }

    /**
     * Copies a range of the file.
     *
     * @param to the index in the target, whose position is ignored
     * @throws CorruptBatchException if the range cannot be read from disk
     */
    public void copy(long position, ByteBuffer target, int to, int length) throws CorruptBatchException {
        try {
            target.put(to, bytes, (int) position, length);
        } catch (InternalError e) {
            // The JVM throws this when a mapped page cannot be read.
            throw new CorruptBatchException("cannot read a segment at position " + position + ": " + e);
        }
    }

    /** Returns whether all pages of a range are cached. Costs one mincore call and causes no page fault. */
    boolean resident(long position, int length) {
        return bytes.slice((int) position, length).isLoaded();
    }

    /**
     * Returns whether the window around a small range was entirely cached a moment ago. This saves a system call for
     * each of many scattered reads, but the caller must tolerate a page fault and verify the bytes.
     */
    public boolean wasResident(long position, int length) {
        int window = (int) (position >>> WINDOW_SHIFT);
        if (!covers(position, length) || (position + length - 1) >>> WINDOW_SHIFT != window) {
            return false;
        }
        long[] checks = windowChecks;
        if (checks == null) {
            checks = new long[(bytes.capacity() >>> WINDOW_SHIFT) + 1];
            windowChecks = checks;
        }
        long nowNs = System.nanoTime();
        long check = checks[window];
        if (check == 0 || nowNs - check > RESIDENCY_NS) {
            long start = (long) window << WINDOW_SHIFT;
            boolean resident = resident(start, (int) Math.min(1 << WINDOW_SHIFT, bytes.capacity() - start));
            check = (nowNs & ~1L) | (resident ? 1 : 0);
            checks[window] = check;
        }
        return (check & 1) != 0;
    }

    /** Asks the kernel to prefetch a range, without waiting for it. */
    public void willNeed(long position, long length) {
        if (inKernel) {
            long from = position & -PAGE_BYTES;
            PosixAPI.posix().madvise(BufferUtil.address(bytes) + from, position + length - from, MADV_WILLNEED);
        }
    }

    /** Unmaps the file immediately if the JVM allows it, otherwise at garbage collection. */
    void unmap() {
        if (bytes != null) {
            Unmapper.unmap(bytes);
        }
    }

    /** Calls the JDK's internal method for unmapping, which has no public equivalent. */
    private static final class Unmapper {
        private static final Object UNSAFE = unsafe();

        private static Object unsafe() {
            try {
                Field field = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
                field.setAccessible(true);
                return field.get(null);
            } catch (ReflectiveOperationException | RuntimeException e) {
                return null;
            }
        }

        static void unmap(ByteBuffer mapped) {
            if (UNSAFE == null) {
                return;
            }
            try {
                Method clean = UNSAFE.getClass().getMethod("invokeCleaner", ByteBuffer.class);
                clean.invoke(UNSAFE, mapped);
            } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
                // The garbage collector will unmap it.
            }
        }
    }
}
