package io.braid.client.producer;

import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Manages the producer's memory within a limit. The limit covers fixed-size chunks, larger chunks for oversized
 * records, and the estimated heap overhead of batches and callbacks. Guarded by the producer's lock.
 */
final class BufferPool {
    private static final int MAX_FREE_CHUNKS = 16;

    private final ByteBufAllocator allocator;
    private final long limitBytes;
    private final int chunkBytes;
    private final ArrayDeque<BufferChunk> free = new ArrayDeque<>(); // included in usedBytes
    private long usedBytes;
    private boolean closed;

    BufferPool(ByteBufAllocator allocator, long limitBytes, int chunkBytes) {
        this.allocator = allocator;
        this.limitBytes = limitBytes;
        this.chunkBytes = chunkBytes;
    }

    /** Returns the bytes in use, excluding free chunks that are kept for reuse. */
    long usedBytes() {
        return usedBytes - (long) free.size() * chunkBytes;
    }

    /** Returns a chunk of at least the given size, pinned once, or empty if memory is exhausted. */
    Optional<BufferChunk> chunk(int atLeast) {
        if (atLeast <= chunkBytes) {
            BufferChunk kept = free.pollLast();
            if (kept != null) {
                kept.reset();
                kept.pin();
                return Optional.of(kept);
            }
        }
        int size = Math.max(atLeast, chunkBytes);
        while (usedBytes + size > limitBytes && !free.isEmpty()) {
            drop(free.pollFirst());
        }
        if (usedBytes + size > limitBytes) {
            return Optional.empty();
        }
        usedBytes += size;
        return Optional.of(new BufferChunk(allocator.directBuffer(size, size)));
    }

    /** Allocates a chunk regardless of the limit. Used to split a batch, which requires a copy. */
    BufferChunk chunkBeyondLimit(int size) {
        usedBytes += size;
        return new BufferChunk(allocator.directBuffer(size, size));
    }

    /** Charges heap bytes to the pool. Returns false if memory is exhausted. */
    boolean charge(int bytes) {
        if (usedBytes + bytes > limitBytes && !free.isEmpty()) {
            drop(free.pollFirst());
        }
        if (usedBytes + bytes > limitBytes) {
            return false;
        }
        usedBytes += bytes;
        return true;
    }

    void uncharge(long bytes) {
        usedBytes -= bytes;
    }

    void unpin(BufferChunk chunk) {
        if (chunk.unpin()) {
            if (!closed && chunk.capacity() == chunkBytes && free.size() < MAX_FREE_CHUNKS) {
                free.addLast(chunk);
            } else {
                drop(chunk);
            }
        }
    }

    private void drop(BufferChunk chunk) {
        usedBytes -= chunk.capacity();
        chunk.release();
    }

    /** Releases the free chunks. The others are released as they are unpinned. */
    void close() {
        closed = true;
        free.forEach(this::drop);
        free.clear();
    }
}
