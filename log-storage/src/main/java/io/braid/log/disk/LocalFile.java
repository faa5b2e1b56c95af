package io.braid.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A {@link RangeReader} for a local file, which also offers its {@link #channel} for zero-copy access. Interrupting a
 * reading thread closes the file for all threads. Thread-safe.
 */
public final class LocalFile implements RangeReader {
    private final FileChannel channel;

    private LocalFile(FileChannel channel) {
        this.channel = channel;
    }

    static LocalFile open(Path file) throws IOException {
        return new LocalFile(FileChannel.open(file, StandardOpenOption.READ));
    }

    /** Opens an active segment's file for reading and writing. The segment's writer uses the same channel. */
    public static LocalFile openWritable(Path file) throws IOException {
        return new LocalFile(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    /** Returns the channel for sendfile, memory mapping and, if the file is writable, writes. */
    public FileChannel channel() {
        return channel;
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public boolean read(ByteBuffer target, long position) throws IOException {
        return read(channel, target, position);
    }

    /** Like {@link #read(ByteBuffer, long)}, for the channel of a file range that was prepared for sendfile. */
    public static boolean read(FileChannel channel, ByteBuffer target, long position) throws IOException {
        for (long at = position; target.hasRemaining(); ) {
            int n = channel.read(target, at);
            if (n < 0) {
                return false;
            }
            at += n;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
