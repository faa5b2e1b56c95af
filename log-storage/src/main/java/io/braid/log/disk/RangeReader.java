package io.braid.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads byte ranges of one file. Every read of a segment or an index goes through this interface.
 *
 * <p>Implementations must support concurrent reads, and may block. A read after {@link #close} must fail with a {@link
 * java.nio.channels.ClosedChannelException}, which makes a lookup retry with the log's current segments. Only {@link
 * LocalFile} also supports sendfile and memory mapping; data from any other reader is copied into buffers.
 */
public interface RangeReader extends Closeable {
    /** Returns the size of the file in bytes. */
    long size() throws IOException;

    /**
     * Fills the remaining space of {@code target} with the bytes at {@code position}, and advances the buffer's
     * position past the bytes read.
     *
     * @return false if the file ends before the buffer is full; the buffer then holds the bytes up to the end
     */
    boolean read(ByteBuffer target, long position) throws IOException;
}
