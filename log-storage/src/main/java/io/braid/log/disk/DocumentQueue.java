package io.braid.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends documents to segment files in Chronicle Queue's framing. A document is invisible to readers and to recovery
 * until it is committed. The queue may add metadata frames before any document, and never fsyncs. Positions refer to
 * the current file. Owned by one thread.
 */
public interface DocumentQueue extends AutoCloseable {
    /** Marks the end of the current file, if any, and switches to a segment's preallocated file by renaming it. */
    void roll(int segment) throws IOException;

    /**
     * Starts a document and returns the position of its content. The caller supplies all of the content either with
     * {@link #put} and {@link #pad}, or by writing to the file.
     */
    long begin() throws IOException;

    /** Copies bytes into the open document. Ignores and preserves the buffer's position. */
    void put(long position, ByteBuffer source, int index, int length) throws IOException;

    /** Fills a few bytes of the open document with zeros. */
    void pad(long from, long to) throws IOException;

    /** Publishes the open document, whose size must be a multiple of four. */
    void commit(long sizeBytes) throws IOException;

    /** Abandons the open document. The queue must be closed next. */
    void rollback();

    /** Releases the files without writing anything. */
    @Override
    void close();
}
