package io.braid.broker.produce.codec;

import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.memory.Parallelism;
import io.braid.protocol.records.Decompression;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.SnappyError;

/**
 * An output buffer and a context for each codec, all created on first use. The process shares a fixed number of
 * decompressors, whose buffers fit into one share of direct memory. The static methods are thread-safe and never wait.
 *
 * <p>The event loop decompresses requests of up to 64 KiB itself, unless a batch expands beyond 256 KiB or 32 times
 * its size. This path only accepts batches. One that is larger, unusual or invalid is streamed through the codecs of
 * kafka-clients, as in a consumer.
 */
public final class BatchDecompressor {
    private static final long BUDGET_BYTES = MemoryShare.DECOMPRESSED_BATCHES.bytes();

    /** The largest decompressed size that fits. */
    public static final int MAX_BYTES = (int) Math.min(2 << 20, BUDGET_BYTES / 4);

    private static final List<BatchDecompressor> ALL = Stream.generate(BatchDecompressor::new)
            .limit(Math.min(2L * Parallelism.ofProcess().threads(), BUDGET_BYTES / MAX_BYTES))
            .toList();

    private final AtomicBoolean busy = new AtomicBoolean();
    private final Map<CompressionType, Decoder> decoders = new EnumMap<>(CompressionType.class);
    private ByteBuffer output;

    private BatchDecompressor() {}

    /**
     * Decompresses the records of a batch and passes them to a reader, which must not keep the buffer.
     *
     * @param data the compressed records, between position and limit; left unchanged
     * @param maxBytes the decompressed size at which to give up
     * @return empty if the data needs a {@linkplain Decompression#open stream}, if the reader throws, or if all decompressors
     *     are busy
     */
    public static <T> Optional<T> read(
            CompressionType codec, ByteBuffer data, int maxBytes, Function<ByteBuffer, T> reader) {
        for (int i = 0; data.isDirect() && i < ALL.size(); i++) {
            BatchDecompressor free = ALL.get(i);
            if (free.busy.compareAndSet(false, true)) {
                try {
                    return free.decompress(codec, data.slice(), maxBytes)
                            ? Optional.of(reader.apply(free.output.flip()))
                            : Optional.empty();
                } catch (IOException | RuntimeException | SnappyError | LinkageError | OutOfMemoryError e) {
                    // The stream reports malformed data and missing libraries, and needs less direct memory.
                    return Optional.empty();
                } finally {
                    free.busy.set(false);
                }
            }
        }
        return Optional.empty();
    }

    /** Like {@link #read}, for data on the heap. Returns whether the reader was called and has succeeded. */
    public static boolean readCopy(CompressionType codec, ByteBuffer data, int maxBytes, Consumer<ByteBuffer> reader) {
        if (data.remaining() > Math.min(maxBytes, MAX_BYTES)) {
            return false;
        }
        ByteBuf copy;
        try {
            copy = PooledByteBufAllocator.DEFAULT.directBuffer(data.remaining());
        } catch (OutOfMemoryError e) {
            return false; // A stream needs no direct memory.
        }
        try {
            return read(codec, copy.writeBytes(data.duplicate()).nioBuffer(), maxBytes, records -> {
                        reader.accept(records);
                        return true;
                    })
                    .isPresent();
        } finally {
            copy.release();
        }
    }

    private boolean decompress(CompressionType codec, ByteBuffer data, int maxBytes) throws IOException {
        if (output == null) {
            output = ByteBuffer.allocateDirect(MAX_BYTES);
        }
        return Decompression.fitsBudget(codec, data)
                && decoders.computeIfAbsent(codec, BatchDecompressor::decoder)
                        .decode(data, output.clear().limit(Math.min(maxBytes, MAX_BYTES)));
    }

    private static Decoder decoder(CompressionType codec) {
        return switch (codec) {
            case GZIP -> new GzipDecoder();
            case SNAPPY -> new SnappyDecoder();
            case LZ4 -> new Lz4Decoder();
            case ZSTD -> new ZstdDecoder();
            case NONE -> throw new IllegalArgumentException("the data is not compressed");
        };
    }
}
