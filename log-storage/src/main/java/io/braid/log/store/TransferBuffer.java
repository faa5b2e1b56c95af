package io.braid.log.store;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * A reused native buffer for one request, aligned so that a {@link DirectoryStore} can bypass the page cache. The garbage
 * collector may free the buffers that are not in use. Owned by one thread until it is closed.
 */
public final class TransferBuffer implements AutoCloseable {
    public static final int ALIGNMENT = 4096;

    /** Holds a range of 2 MiB that has been extended to aligned positions. */
    public static final int BYTES = (2 << 20) + ALIGNMENT;

    private static final Deque<WeakReference<TransferBuffer>> FREE = new ConcurrentLinkedDeque<>();

    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(BYTES + ALIGNMENT - 1).alignedSlice(ALIGNMENT);
    private final WeakReference<TransferBuffer> reference = new WeakReference<>(this);

    private TransferBuffer() {}

    public static TransferBuffer acquire() throws IOException {
        for (WeakReference<TransferBuffer> free; (free = FREE.pollFirst()) != null; ) {
            TransferBuffer buffer = free.get();
            if (buffer != null) {
                return buffer;
            }
        }
        try {
            return new TransferBuffer();
        } catch (OutOfMemoryError e) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "no direct memory is left for a request to the store", e);
        }
    }

    /** Returns the entire buffer, whose contents are arbitrary. */
    public ByteBuffer bytes() {
        return bytes.clear();
    }

    @Override
    public void close() {
        FREE.addFirst(reference);
    }
}
