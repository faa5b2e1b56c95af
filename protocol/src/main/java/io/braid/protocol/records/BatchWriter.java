package io.braid.protocol.records;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Compresses a stream of records into a batch of bounded size, without holding any record on the heap. A large batch is built in direct
 * memory, whose exhaustion throws an {@link OutOfMemoryError} but does not stop the JVM. Used by one thread.
 */
public final class BatchWriter implements RecordInput.Sink, AutoCloseable {
    /** Batches up to this size are built on the heap. */
    private static final int HEAP_BYTES = 2 << 20;

    private static final int COPY_BYTES = 4 << 10;

    private final CompressionType codec;
    private final Output output;
    private final DataOutputStream records;
    private byte[] copy;
    private boolean closed;

    /**
     * Starts a batch.
     *
     * @param header the batch header, between position and limit; {@link #finish} corrects its length, codec and
     *     CRC
     */
    public BatchWriter(ByteBuffer header, CompressionType codec, int expectedBytes, int maxBytes) {
        Decompression.requireLibrary(codec);
        this.codec = codec;
        output = new Output(Math.min(maxBytes, expectedBytes), maxBytes);
        output.write(header);
        records = new DataOutputStream(Compression.of(codec).build().wrapForOutput(output, BatchHeader.MAGIC));
    }

    /**
     * Writes the fields that precede the key of a record.
     *
     * @param remainingBytes the size of the key, the value and the headers, including their lengths
     */
    public void startRecord(long timestampDelta, int offsetDelta, int remainingBytes) throws IOException {
        writeVarint(1 + ByteUtils.sizeOfVarlong(timestampDelta) + ByteUtils.sizeOfVarint(offsetDelta) + remainingBytes);
        records.write(0); // attributes
        ByteUtils.writeVarlong(timestampDelta, records);
        writeVarint(offsetDelta);
    }

    public void writeVarint(int value) throws IOException {
        ByteUtils.writeVarint(value, records);
    }

    public void write(byte[] bytes, int at, int length) throws IOException {
        records.write(bytes, at, length);
    }

    @Override
    public void accept(ByteBuffer piece) throws IOException {
        if (copy == null) {
            copy = new byte[COPY_BYTES];
        }
        while (piece.hasRemaining() && !isFull()) {
            int length = Math.min(copy.length, piece.remaining());
            piece.get(copy, 0, length);
            records.write(copy, 0, length);
        }
    }

    /** Returns whether the batch has exceeded its maximum size. Further bytes are discarded. */
    public boolean isFull() {
        return output.full;
    }

    /** Returns the batch, starting at position 0, or empty if it exceeded its maximum size. */
    public Optional<ByteBuffer> finish() throws IOException {
        close();
        if (output.full) {
            return Optional.empty();
        }
        ByteBuffer batch = output.bytes.flip();
        BatchHeader.setCompression(batch, 0, codec.id, batch.limit());
        return Optional.of(batch);
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            records.close();
        }
    }

    /** The destination of the codec. It grows by doubling, up to a limit. */
    private static final class Output extends ByteBufferOutputStream {
        private final int maxBytes;
        private ByteBuffer bytes;
        /** Set once bytes were discarded because of the limit. */
        private boolean full;

        Output(int bytes, int maxBytes) {
            super(0);
            this.bytes = allocate(bytes);
            this.maxBytes = maxBytes;
        }

        private static ByteBuffer allocate(int bytes) {
            return bytes > HEAP_BYTES ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
        }

        private boolean hasRoom(int more) {
            long needed = (long) bytes.position() + more;
            full |= needed > maxBytes;
            if (!full && needed > bytes.capacity()) {
                int capacity = (int) Math.min(maxBytes, Math.max(needed, 2L * bytes.capacity()));
                bytes = allocate(capacity).put(bytes.flip());
            }
            return !full;
        }

        @Override
        public void write(int one) {
            if (hasRoom(1)) {
                bytes.put((byte) one);
            }
        }

        @Override
        public void write(byte[] from, int at, int length) {
            if (hasRoom(length)) {
                bytes.put(from, at, length);
            }
        }

        @Override
        public void write(ByteBuffer from) {
            if (hasRoom(from.remaining())) {
                bytes.put(from.duplicate());
            }
        }
    }
}
