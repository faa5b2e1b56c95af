package io.braid.protocol.network;

import io.braid.protocol.records.FetchedRecords.FileRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.FileRegion;
import io.netty.util.AbstractReferenceCounted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.WritableByteChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file range that is being written to a socket. It releases its file when it has been sent or dropped. Owned by the
 * event loop.
 *
 * <p>If the file is shorter than the range, an IOException closes the connection. The frame's length has already been
 * sent, and Netty would otherwise wait forever for the missing bytes.
 */
final class FileRangeRegion extends AbstractReferenceCounted implements FileRegion {
    private static final Logger log = LoggerFactory.getLogger(FileRangeRegion.class);

    private final FileRange range;
    private long transferred;

    /** Takes ownership of the range's reference to its file. */
    FileRangeRegion(FileRange range) {
        this.range = range;
    }

    @Override
    public long position() {
        return range.position();
    }

    @Override
    public long count() {
        return range.length();
    }

    @Override
    public long transferred() {
        return transferred;
    }

    @Override
    @Deprecated
    public long transfered() {
        return transferred;
    }

    @Override
    public long transferTo(WritableByteChannel target, long position) throws IOException {
        long left = range.length() - position;
        if (left <= 0) {
            return 0;
        }
        long from = range.position() + position;
        long sent = range.source().channel().transferTo(from, left, target);
        if (sent > 0) {
            transferred += sent;
        } else {
            checkFileSize(from + left);
        }
        return sent;
    }

    /** Reads the next bytes into a buffer for a channel that must encrypt them, and counts them as transferred. */
    ByteBuf read(ByteBufAllocator allocator, int maxBytes) throws IOException {
        int length = (int) Math.min(maxBytes, range.length() - transferred);
        ByteBuf bytes = allocator.directBuffer(length, length);
        try {
            while (bytes.isWritable()) {
                long from = range.position() + transferred;
                int read = bytes.writeBytes(range.source().channel(), from, bytes.writableBytes());
                if (read <= 0) {
                    checkFileSize(range.position() + range.length());
                    throw new IOException("the file ends at " + from + ", within the range being sent");
                }
                transferred += read;
            }
            return bytes.retain();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            bytes.release();
        }
    }

    private void checkFileSize(long neededBytes) throws IOException {
        long size = range.source().channel().size();
        if (size < neededBytes) {
            log.error(
                    "closing connection, file is shorter than the range being sent size={} needed={}",
                    size,
                    neededBytes);
            throw new IOException("the file has " + size + " bytes, but the range requires " + neededBytes);
        }
    }

    @Override
    protected void deallocate() {
        range.release();
    }

    @Override
    public FileRegion touch() {
        return this;
    }

    @Override
    public FileRegion touch(Object hint) {
        return this;
    }

    @Override
    public FileRegion retain() {
        super.retain();
        return this;
    }

    @Override
    public FileRegion retain(int increment) {
        super.retain(increment);
        return this;
    }
}
