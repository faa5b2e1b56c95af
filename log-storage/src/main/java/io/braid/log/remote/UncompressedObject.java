package io.braid.log.remote;

import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.util.zip.CRC32C;

/**
 * Converts a sorted segment to an object while the store reads it, which saves a pass over the data. The block table is
 * appended to the segment's index once all blocks have been read. Used by one thread at a time; blocks.
 */
final class UncompressedObject implements ObjectStore.Content {
    private final FileChannel file;
    private final SegmentData data;
    private final ObjectName name;
    private final long dataBytes;
    private final int indexBytes;
    private volatile StoredObject stored;
    private volatile IOException failure;

    UncompressedObject(FileChannel file, SegmentData data, ObjectName name, long dataBytes, int indexBytes) {
        this.file = file;
        this.data = data;
        this.name = name;
        this.dataBytes = dataBytes;
        this.indexBytes = indexBytes;
    }

    /** Uploads the object. A failure to read the segment is not reported as a failure of the store. */
    void put(ObjectStore store, String key) throws IOException {
        try {
            store.put(key, this);
        } catch (StoreException e) {
            throw failure == null ? e : failure;
        }
    }

    /** Valid after {@link #put}. */
    StoredObject stored() {
        return stored;
    }

    @Override
    public long size() {
        return dataBytes + indexBytes + ObjectFormat.tableBytes(dataBytes);
    }

    @Override
    public InputStream open() {
        return Channels.newInputStream(channel());
    }

    @Override
    public ReadableByteChannel channel() {
        return new Pass();
    }

    private final class Pass implements ReadableByteChannel {
        private final ByteBuffer table = ByteBuffer.allocate(ObjectFormat.tableBytes(dataBytes));
        private final CRC32C crc = new CRC32C();
        private long position;
        private boolean closed;

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (position == size()) {
                return -1;
            }
            long start = position - position % ObjectFormat.BLOCK_BYTES;
            long end = Math.min(start + ObjectFormat.BLOCK_BYTES, position < dataBytes ? dataBytes : size());
            ByteBuffer piece = target.slice(target.position(), (int) Math.min(target.remaining(), end - position));
            try {
                if (position < dataBytes) {
                    readBlock(piece, start, end);
                } else {
                    SegmentData.FILE.read(file, piece, position);
                }
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            position += piece.limit();
            target.position(target.position() + piece.limit());
            return piece.limit();
        }

        private void readBlock(ByteBuffer piece, long start, long end) throws IOException {
            data.read(file, piece, position);
            crc.update(piece.flip());
            if (position + piece.limit() == end) {
                table.putLong(start).putInt((int) (end - start)).putInt((int) crc.getValue());
                crc.reset();
            }
            if (!table.hasRemaining() && stored == null) {
                stored = ObjectFormat.writeTail(file, name, dataBytes, indexBytes, table, dataBytes);
            }
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
