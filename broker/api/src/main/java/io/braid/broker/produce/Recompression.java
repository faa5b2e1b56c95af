package io.braid.broker.produce;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.BatchWriter;
import io.braid.protocol.records.Decompression;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Recompresses a batch with another codec. The uncompressed bytes are the same for every codec, so they are streamed
 * and no record is materialized on the heap. Stateless.
 */
final class Recompression {
    private static final int COPY_BYTES = 16 << 10;

    private Recompression() {}

    /**
     * Returns the recompressed batch at position 0, with an otherwise unchanged header.
     *
     * @param batch a valid batch, from position to limit
     * @param maxBytes the size limit; the result is empty if it is exceeded
     */
    static Optional<ByteBuffer> recode(ByteBuffer batch, CompressionType codec, int maxBytes) throws IOException {
        int at = batch.position();
        ByteBuffer header = batch.slice(at, BatchHeader.SIZE);
        ByteBuffer records = batch.duplicate().position(at + BatchHeader.SIZE);
        CompressionType from = CompressionType.forId(BatchHeader.compression(batch, at));
        try (InputStream in =
                        Decompression.open(from, records, Decompression.Source.REQUEST, BufferSupplier.NO_CACHING);
                BatchWriter out = new BatchWriter(header, codec, Math.max(1024, batch.remaining()), maxBytes)) {
            byte[] some = new byte[COPY_BYTES];
            for (int n = in.read(some); n >= 0 && !out.isFull(); n = in.read(some)) {
                out.write(some, 0, n);
            }
            return out.finish();
        }
    }
}
