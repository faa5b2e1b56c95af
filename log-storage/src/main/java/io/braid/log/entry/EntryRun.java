package io.braid.log.entry;

import io.braid.log.disk.LocalFile;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Consecutive entries of a shard's log to be sent to a follower, as a verbatim range of a segment file. The range
 * starts with a document's frame header and may contain Chronicle's metadata frames. It ends after an entry and its
 * padding, possibly in the middle of a document. The headers carry the tag and flushed position of the source log.
 *
 * <p>The receiver owns the parts and must either release the run or pass {@link #entries} to a response, exactly once.
 * Owned by one thread at a time.
 *
 * @param firstLsn the LSN of the first entry
 * @param endLsn the exclusive end LSN; equals {@code firstLsn} if the run is empty
 * @param entries the bytes, in memory or as file ranges
 */
public record EntryRun(long firstLsn, long endLsn, FetchedRecords entries) {
    /** Returns an empty run at {@code lsn}. */
    public static EntryRun empty(long lsn) {
        return new EntryRun(lsn, lsn, FetchedRecords.EMPTY);
    }

    public boolean isEmpty() {
        return endLsn == firstLsn;
    }

    public int sizeInBytes() {
        return entries.sizeInBytes();
    }

    /** Releases the parts of a run that will not be sent. */
    public void release() {
        entries.release();
    }

    boolean isContiguous() {
        return entries.parts().size() == 1
                && entries.parts().get(0) instanceof FetchedRecords.Bytes bytes
                && bytes.buffer().nioBufferCount() == 1
                && !buffer().isReadOnly();
    }

    /** Returns this run if it is in one writable buffer. Otherwise returns such a copy, and releases this run. */
    public EntryRun contiguous() throws IOException {
        return isContiguous()
                ? this
                : new EntryRun(
                        firstLsn,
                        endLsn,
                        FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(takeBytes())))));
    }

    /** Returns the bytes of a {@link #contiguous} run, which are valid until it is released. */
    public ByteBuffer buffer() {
        return ((FetchedRecords.Bytes) entries.parts().get(0)).buffer().nioBuffer();
    }

    /** Copies the bytes into a new heap buffer, reading file ranges as needed, and releases the run. */
    public ByteBuffer takeBytes() throws IOException {
        return takeBytes(entries);
    }

    /** Like {@link #takeBytes()}, for any records that a log has returned. */
    public static ByteBuffer takeBytes(FetchedRecords entries) throws IOException {
        try {
            ByteBuffer out = ByteBuffer.allocate(entries.sizeInBytes());
            for (FetchedRecords.Part part : entries.parts()) {
                if (part instanceof FetchedRecords.FileRange range) {
                    readFully(range, out);
                } else {
                    ByteBuf bytes = ((FetchedRecords.Bytes) part).buffer();
                    bytes.getBytes(bytes.readerIndex(), out.array(), out.position(), bytes.readableBytes());
                    out.position(out.position() + bytes.readableBytes());
                }
            }
            return out.flip();
        } finally {
            entries.release();
        }
    }

    private static void readFully(FetchedRecords.FileRange range, ByteBuffer out) throws IOException {
        ByteBuffer target = out.slice(out.position(), range.length());
        if (!LocalFile.read(range.source().channel(), target, range.position())) {
            throw new EOFException("the segment ends before position " + (range.position() + range.length()));
        }
        out.position(out.position() + range.length());
    }
}
