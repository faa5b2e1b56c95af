package io.braid.log.keys;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.CompressionType;

/** Decompresses common batches faster than a stream does. Thread-safe; never waits. */
@FunctionalInterface
public interface Decompressor {
    Decompressor NONE = (codec, data, maxBytes, reader) -> false;

    /**
     * Passes the decompressed records to a reader, which must not keep the buffer.
     *
     * @param data the compressed records, between position and limit
     * @param maxBytes the decompressed size at which to give up
     * @return false if the batch must be streamed
     */
    boolean decompress(CompressionType codec, ByteBuffer data, int maxBytes, Consumer<ByteBuffer> reader);
}
