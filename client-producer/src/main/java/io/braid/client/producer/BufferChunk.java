package io.braid.client.producer;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/**
 * A block of the producer's memory, shared by the batches for one broker. Guarded by the producer's lock, except for
 * the bytes of closed batches, which no longer change.
 */
final class BufferChunk {
    private final ByteBuf buffer;
    private final ByteBuffer bytes;
    private int used;
    private int pins = 1; // reference count: one for the allocator, plus one per run

    BufferChunk(ByteBuf buffer) {
        this.buffer = buffer;
        this.bytes = buffer.internalNioBuffer(0, buffer.capacity()).slice();
    }

    int capacity() {
        return bytes.capacity();
    }

    int used() {
        return used;
    }

    int room() {
        return bytes.capacity() - used;
    }

    /** Reserves the next bytes and returns their position. The caller must have checked that they fit. */
    int take(int size) {
        int from = used;
        used += size;
        return from;
    }

    void reset() {
        used = 0;
    }

    void pin() {
        pins++;
    }

    /** Returns true if this was the last pin. */
    boolean unpin() {
        return --pins == 0;
    }

    /** Returns the shared buffer for writing. Callers must not rely on its position or limit. */
    ByteBuffer writer() {
        return bytes;
    }

    /** Returns an independent view for reading closed batches. */
    ByteBuffer view(int from, int length) {
        return bytes.slice(from, length);
    }

    /** Returns a retained slice. */
    ByteBuf slice(int from, int length) {
        return buffer.retainedSlice(from, length);
    }

    void release() {
        buffer.release();
    }
}
