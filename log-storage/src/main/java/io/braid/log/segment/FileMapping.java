package io.braid.log.segment;

import io.braid.log.disk.CorruptBatchException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import net.openhft.posix.PosixAPI;
import org.agrona.BufferUtil;

/**
 * A read-only memory mapping of up to 2 GiB of a segment file, which avoids the copy of a read call. It is unmapped
 * explicitly, because a deleted file keeps its disk space while it is mapped. Thread-safe.
 */
public final class FileMapping {
    /** The mapping of a file that cannot be mapped. It covers no bytes. */
    static final FileMapping NONE = new FileMapping(null);

    private static final int MADV_WILLNEED = 3;
    private static final long PAGE_BYTES = 4096;

    private final MappedByteBuffer bytes;

    private FileMapping(MappedByteBuffer bytes) {
        this.bytes = bytes;
    }

    static FileMapping of(FileChannel file) throws IOException {
        return new FileMapping(file.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(file.size(), Integer.MAX_VALUE)));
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
        long from = position & -PAGE_BYTES;
        PosixAPI.posix().madvise(BufferUtil.address(bytes) + from, position + length - from, MADV_WILLNEED);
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
