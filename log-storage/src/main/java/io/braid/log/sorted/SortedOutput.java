package io.braid.log.sorted;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.rows.RowFileWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Writes a file sequentially through a buffer, and allows placeholders to be filled in later. Owned by one thread;
 * blocks.
 */
final class SortedOutput implements AutoCloseable {
    /** A larger write would keep requests from this processor for a millisecond or more. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    /** The file position of the buffer's first byte. */
    private long flushed;

    private long parity;

    SortedOutput(Path file) throws IOException {
        channel = DurableFiles.create(file);
    }

    /** Returns the position of the next byte. */
    long position() {
        return flushed + buffer.position();
    }

    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int limit = bytes.limit();
            bytes.limit(Math.min(limit, bytes.position() + buffer.remaining()));
            buffer.put(bytes);
            bytes.limit(limit);
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    void zeros(long count) throws IOException {
        for (long left = count; left > 0; ) {
            int some = (int) Math.min(left, buffer.remaining());
            for (int i = 0; i < some; i++) {
                buffer.put((byte) 0);
            }
            left -= some;
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    /** Leaves a hole in the file. */
    void skip(int count) throws IOException {
        flush();
        flushed += count;
    }

    /** Overwrites a placeholder that was written as zeros. */
    void fill(long position, ByteBuffer bytes) throws IOException {
        if (position < flushed) {
            int limit = bytes.limit();
            bytes.limit((int) Math.min(limit, bytes.position() + flushed - position));
            parity ^= Checksums.parity(bytes, position);
            DurableFiles.write(channel, bytes, position);
            bytes.limit(limit);
        }
        if (bytes.hasRemaining()) {
            int at = (int) (Math.max(position, flushed) - flushed);
            buffer.put(at, bytes, bytes.position(), bytes.remaining());
        }
    }

    void flush() throws IOException {
        parity ^= Checksums.parity(buffer.flip(), flushed);
        DurableFiles.write(channel, buffer, flushed);
        flushed += buffer.limit();
        buffer.clear();
    }

    /** Writes the buffer, and returns the destination of a row file that follows. {@link #resumeAt} must skip that file. */
    RowFileWriter.Target rowFile() throws IOException {
        flush();
        return (magic, stamp, sections) -> new RowFileWriter(channel, flushed, magic, stamp, sections);
    }

    /** Returns the {@link Checksums#parity} of the flushed bytes, without those of a row file. */
    long parity() {
        return parity;
    }

    /** Resumes at a position after the caller has written directly to the channel. */
    void resumeAt(long position) {
        flushed = position;
    }

    void force() throws IOException {
        flush();
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
