package io.braid.protocol.records;

import io.braid.protocol.memory.MemoryShare;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;

/**
 * Opens the records of a batch as a decompressed stream, and bounds the memory that the codecs use.
 *
 * <p>The streams of a process share {@link MemoryShare#DECOMPRESSION}. A stream holds its part until it is
 * closed, and opening one blocks while the budget is exhausted. A thread must therefore hold only one stream at a time, and an event
 * loop must not open a compressed batch. Thread-safe.
 *
 * <p>A broker with a larger heap may have stored a batch that a request could not carry here. Its snappy blocks are then decoded
 * through a {@link WindowedSnappy window} within the budget. A zstd window is native memory, and one above the budget is used alone.
 */
public final class Decompression {
    /** The limit on consecutive empty gzip members, because the JDK's gzip stream recurses once for each. */
    public static final int MAX_EMPTY_GZIP_MEMBERS = 100;

    /** The size of the shared budget, which also limits the codec memory for a new batch. */
    public static final long BUDGET_BYTES = MemoryShare.DECOMPRESSION.bytes();

    /**
     * Streams that need at most this much memory bypass the budget. Most producers' default settings need less, and the
     * number of threads bounds the total.
     */
    public static final int UNCOUNTED_BYTES = 256 << 10;

    private static final long STORED_BYTES = MemoryShare.STORED_BATCH.bytes();
    private static final int GZIP_INPUT_BYTES = 8 << 10;
    private static final Semaphore FREE_KIB = new Semaphore((int) (BUDGET_BYTES >> 10), true);

    /** The origin of a batch, which determines the memory limit for its codec. */
    public enum Source {
        /** A batch that can still be rejected. Its codec must fit into the budget. */
        REQUEST,
        /** A batch that an earlier release or a broker with a larger heap may have accepted. */
        LOG,
        /** Like {@link #LOG}, but for a consumer, whose streams stay open between polls and so bypass the budget. */
        FETCH
    }

    private Decompression() {}

    /**
     * Opens the records of a batch. Reads from the stream should be large, because it may be unbuffered.
     *
     * @param records the bytes after the batch header, between position and limit; the stream may advance the position
     * @throws DecompressionLimitException if the codec would need too much memory
     */
    public static InputStream open(CompressionType codec, ByteBuffer records, Source source, BufferSupplier buffers)
            throws IOException {
        long bytes = CodecMemory.of(codec, records);
        boolean windowed = source == Source.LOG && codec == CompressionType.SNAPPY && bytes > BUDGET_BYTES;
        if (windowed) {
            bytes = WindowedSnappy.windowBytes(records);
        }
        MemoryShare share = source == Source.FETCH ? MemoryShare.STORED_BATCH : MemoryShare.DECOMPRESSION;
        long limit = source == Source.FETCH ? STORED_BYTES : BUDGET_BYTES;
        // A zstd window is at most 128 MiB of native memory, so the heap never prevents reading a stored zstd batch.
        if (bytes > limit && (source == Source.REQUEST || codec != CompressionType.ZSTD)) {
            throw new DecompressionLimitException("the " + codec.name + " data needs " + bytes
                    + " bytes of memory to decompress; the limit is " + limit + " (" + share.defaultPercent()
                    + "% of the heap). Use smaller batches or a larger heap");
        }
        if (source == Source.FETCH || bytes <= UNCOUNTED_BYTES) {
            return windowed ? new WindowedSnappy(records, (int) bytes) : decoder(codec, records, buffers);
        }
        Reserved stream = new Reserved((int) (Math.min(bytes, BUDGET_BYTES) >> 10));
        boolean opened = false;
        try {
            stream.wrap(windowed ? new WindowedSnappy(records, (int) bytes) : decoder(codec, records, buffers));
            opened = true;
            return stream;
        } finally {
            if (!opened) {
                stream.release();
            }
        }
    }

    /** Takes memory for a decompressed record from the budget, without waiting. If it succeeds, you must call {@link #release}. */
    public static boolean tryReserve(int bytes) {
        return bytes <= UNCOUNTED_BYTES || FREE_KIB.tryAcquire(bytes >> 10);
    }

    public static void release(int bytes) {
        if (bytes > UNCOUNTED_BYTES) {
            FREE_KIB.release(bytes >> 10);
        }
    }

    /** Returns whether {@link #open} would grant the codec's memory to a batch in a request. */
    public static boolean fitsBudget(CompressionType codec, ByteBuffer records) throws IOException {
        return CodecMemory.of(codec, records) <= BUDGET_BYTES;
    }

    /**
     * Loads Snappy's native library if the codec needs it. Its streams would otherwise throw an {@link Error} at their first use, which
     * stops a node. The other codecs fail with an exception.
     *
     * @throws KafkaException if the library cannot be loaded
     */
    public static void requireLibrary(CompressionType codec) {
        try {
            if (codec == CompressionType.SNAPPY) {
                Class.forName("org.xerial.snappy.Snappy");
            }
        } catch (VirtualMachineError e) {
            throw e;
        } catch (ClassNotFoundException | Error e) {
            throw new KafkaException(
                    "cannot load the Snappy library (" + e
                            + "); check that java.io.tmpdir is writable and not mounted with noexec",
                    e);
        }
    }

    private static InputStream decoder(CompressionType codec, ByteBuffer records, BufferSupplier buffers)
            throws IOException {
        try {
            requireLibrary(codec);
            return codec == CompressionType.GZIP
                    ? new ShallowGzip(records)
                    : Compression.of(codec).build().wrapForInput(records, BatchHeader.MAGIC, buffers);
        } catch (KafkaException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A stream that holds part of the budget. */
    private static final class Reserved extends FilterInputStream {
        private int kib;

        Reserved(int kib) {
            super(null);
            FREE_KIB.acquireUninterruptibly(kib);
            this.kib = kib;
        }

        void wrap(InputStream decoder) {
            in = decoder;
        }

        void release() {
            FREE_KIB.release(kib);
            kib = 0;
        }

        @Override
        public void close() throws IOException {
            try {
                in.close();
            } finally {
                release();
            }
        }
    }

    /** A gzip stream that limits the recursion of its superclass. */
    private static final class ShallowGzip extends GZIPInputStream {
        private int depth;

        ShallowGzip(ByteBuffer records) throws IOException {
            super(new ByteBufferInputStream(records), GZIP_INPUT_BYTES);
        }

        @Override
        public int read(byte[] into, int at, int length) throws IOException {
            if (depth > MAX_EMPTY_GZIP_MEMBERS + 1) { // one extra call finishes the member that precedes the empty ones
                throw new DecompressionLimitException(
                        "the gzip data has more than " + MAX_EMPTY_GZIP_MEMBERS + " consecutive empty members");
            }
            depth++;
            try {
                return super.read(into, at, length);
            } finally {
                depth--;
            }
        }
    }
}
