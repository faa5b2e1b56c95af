package io.braid.broker.view;

import io.braid.protocol.records.BatchHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Goes over the records of a stored batch as they are encoded, one after the other; unpacks them where they are compressed. Used by one thread. */
final class RawRecords {
    /** Takes the records of a batch. */
    interface Sink {
        /**
         * Takes a record; false when it is not taken, nor any after it.
         *
         * @param bytes hold it from {@code from}, behind its length, to {@code to}; good until this returns
         */
        boolean take(byte[] bytes, int from, int to);
    }

    private static final int FIRST_UNPACKED_BYTES = 4096;

    private final BufferSupplier buffers = BufferSupplier.create();
    private byte[] unpacked = new byte[0];

    /**
     * Hands out the records; false when the sink did not take all of them.
     *
     * @param bytes hold the batch at an index; in an array
     */
    boolean forEach(ByteBuffer bytes, int at, int size, Sink sink) throws IOException {
        int codec = BatchHeader.compression(bytes, at);
        // Compaction can leave a header without records, and therefore without a compressed stream.
        boolean plain = codec == 0 || BatchHeader.count(bytes, at) == 0;
        return plain ? plain(bytes, at, sink) : packed(bytes, at, size, CompressionType.forId(codec), sink);
    }

    private static boolean plain(ByteBuffer batch, int at, Sink sink) {
        VarintReader numbers = new VarintReader(batch.array(), batch.arrayOffset() + at + BatchHeader.SIZE);
        for (int left = BatchHeader.count(batch, at); left > 0; left--) {
            int length = numbers.readInt();
            int from = numbers.position();
            if (!sink.take(batch.array(), from, from + length)) {
                return false;
            }
            numbers.position(from + length);
        }
        return true;
    }

    private boolean packed(ByteBuffer batch, int at, int size, CompressionType codec, Sink sink) throws IOException {
        ByteBuffer records = batch.slice(at + BatchHeader.SIZE, size - BatchHeader.SIZE);
        try (InputStream in = Compression.of(codec).build().wrapForInput(records, BatchHeader.MAGIC, buffers)) {
            for (int left = BatchHeader.count(batch, at); left > 0; left--) {
                int length = readInt(in);
                read(in, length);
                if (!sink.take(unpacked, 0, length)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static int readInt(InputStream in) throws IOException {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the records of a batch are cut off");
            }
            value |= (next & 0x7f) << shift;
            if (next < 0x80) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
    }

    private void read(InputStream in, int length) throws IOException {
        if (unpacked.length < length) {
            unpacked = Arrays.copyOf(unpacked, Math.max(FIRST_UNPACKED_BYTES, length));
        }
        if (in.readNBytes(unpacked, 0, length) < length) {
            throw new EOFException("a record of " + length + " bytes is cut off");
        }
    }
}
