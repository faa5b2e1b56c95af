package io.braid.log.segment;

import io.braid.log.disk.CorruptBatchException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import net.openhft.chronicle.core.OS;
import net.openhft.posix.PosixAPI;
import org.agrona.BufferUtil;

/**
 * A read-only memory mapping of up to 2 GiB of a segment file, which avoids the copy of a read call. It is unmapped
 * explicitly, because a deleted file keeps its disk space while it is mapped. Thread-safe.
 */
public final class FileMapping {
    /** The mapping of a file that cannot be mapped. It covers no bytes. */
    static final FileMapping NONE = new FileMapping(null, false, null);

    private static final int DEFAULT_KERNEL_LIMIT = 65_530;
    private static final int MADV_WILLNEED = 3;

    /** On Linux, an fsync includes the pages that were modified through a mapping. POSIX requires an msync for them. */
    private static final boolean NEEDS_MSYNC = !System.getProperty("os.name").equals("Linux");

    private final MappedByteBuffer bytes;
    private final MappingBudget budget;

    /** False on a simulated file system, whose mappings the kernel cannot prefetch. */
    private final boolean inKernel;

    private FileMapping(MappedByteBuffer bytes, boolean inKernel, MappingBudget budget) {
        this.bytes = bytes;
        this.inKernel = inKernel;
        this.budget = budget;
    }

    /** Returns the number of mappings that the kernel allows a process, or Linux's default if that is unknown. */
    static int kernelLimit() {
        // The kernel returns the value only to a single read, which Files.readString does not guarantee.
        try (BufferedReader file = Files.newBufferedReader(Path.of("/proc/sys/vm/max_map_count"))) {
            return Integer.parseInt(file.readLine());
        } catch (IOException | NumberFormatException e) {
            return DEFAULT_KERNEL_LIMIT;
        }
    }

    /**
     * Maps a file. Returns {@link #NONE} if its file system has no mappings, and empty if a later attempt may succeed.
     *
     * @param newSegment whether this process appends to the file
     */
    static Optional<FileMapping> of(Path path, FileChannel file, MappingBudget budget, boolean newSegment)
            throws IOException {
        if (!budget.tryAcquire(newSegment)) {
            return Optional.empty();
        }
        MappedByteBuffer bytes = null;
        try {
            bytes = file.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(file.size(), Integer.MAX_VALUE));
            return Optional.of(new FileMapping(bytes, path.getFileSystem().equals(FileSystems.getDefault()), budget));
        } catch (UnsupportedOperationException e) {
            return Optional.of(NONE);
        } catch (IOException e) {
            if (!(e.getCause() instanceof OutOfMemoryError)) { // the JDK's report of ENOMEM
                throw e;
            }
        } finally {
            if (bytes == null) {
                budget.release();
            }
        }
        budget.onRefused();
        return Optional.empty();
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

    /** Asks the kernel to prefetch a range, without waiting for it. */
    public void willNeed(long position, long length) {
        if (inKernel) {
            long from = position & -OS.pageSize(); // madvise rejects an unaligned address
            PosixAPI.posix().madvise(BufferUtil.address(bytes) + from, position + length - from, MADV_WILLNEED);
        }
    }

    /** Returns whether {@link #msync} must precede an fsync of a file that was written through any mapping. */
    static boolean needsMsync(Path path) {
        return NEEDS_MSYNC && path.getFileSystem().equals(FileSystems.getDefault());
    }

    /** Writes the file's modified pages to its disk. */
    void msync() throws IOException {
        try {
            bytes.force();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Unmaps the file immediately if the JVM allows it, otherwise at garbage collection. */
    void unmap() {
        if (bytes != null) {
            Unmapper.unmap(bytes);
            budget.release();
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
