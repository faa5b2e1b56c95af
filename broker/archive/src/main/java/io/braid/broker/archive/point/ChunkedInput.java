package io.braid.broker.archive.point;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A stream that downloads one chunk at a time. Owned by one thread. */
final class ChunkedInput extends InputStream {
    /** Downloads a chunk. */
    interface Chunks {
        byte[] get(int index) throws IOException;
    }

    private final int count;
    private final Chunks chunks;
    private InputStream current = InputStream.nullInputStream();
    private int next;

    ChunkedInput(int count, Chunks chunks) {
        this.count = count;
        this.chunks = chunks;
    }

    @Override
    public int read() throws IOException {
        return current().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        return current().read(target, offset, length);
    }

    private InputStream current() throws IOException {
        while (current.available() == 0 && next < count) {
            current = new ByteArrayInputStream(chunks.get(next++));
        }
        return current;
    }
}
