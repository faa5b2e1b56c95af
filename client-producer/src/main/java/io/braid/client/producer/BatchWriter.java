package io.braid.client.producer;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Prepares a batch for sending: compresses it if configured, and writes its header (format v2, see
 * {@link io.braid.protocol.records.BatchHeader}). Stateless; may be called on any thread for an in-flight batch.
 */
final class BatchWriter {
    static final int HEADER_BYTES = BatchHeader.SIZE;

    private static final short NONE = -1;
    private static final int COPY_BYTES = 16 << 10;

    private BatchWriter() {}

    /** Compresses the records, unless an earlier attempt already did. */
    static void compress(Batch batch, CompressionCodec codec) {
        if (codec == CompressionCodec.NONE || batch.compressed != null) {
            return;
        }
        ByteBufferOutputStream buffer = new ByteBufferOutputStream(Math.max(512, batch.bytes / 2));
        buffer.position(HEADER_BYTES);
        try (OutputStream out = codec.compression().wrapForOutput(buffer, BatchHeader.MAGIC)) {
            byte[] copy = new byte[Math.min(COPY_BYTES, batch.bytes)];
            int skip = HEADER_BYTES;
            for (Run run = batch.first; run != null; run = run.next) {
                ByteBuffer view = run.chunk.view(run.from + skip, run.size() - skip);
                skip = 0;
                while (view.hasRemaining()) {
                    int n = Math.min(copy.length, view.remaining());
                    view.get(copy, 0, n);
                    out.write(copy, 0, n);
                }
            }
        } catch (IOException e) { // cannot happen with an in-memory stream
            throw new UncheckedIOException(e);
        }
        ByteBuffer bytes = buffer.buffer();
        bytes.flip();
        batch.compressed = Unpooled.wrappedBuffer(bytes);
    }

    /** Writes the header, including the checksum of header and records. */
    static void seal(Batch batch, CompressionCodec codec) {
        boolean plain = batch.compressed == null;
        ByteBuffer header =
                plain ? batch.first.chunk.view(batch.first.from, batch.first.size()) : batch.compressed.nioBuffer();
        int size = plain ? batch.bytes : header.remaining();
        header.putLong(0, 0); // base offset
        header.putInt(8, size - BatchHeader.LENGTH_PREFIX_SIZE);
        header.putInt(12, -1); // leader epoch
        header.put(16, BatchHeader.MAGIC);
        int attributes =
                (plain ? 0 : codec.id()) | (batch.identity.transactional() ? BatchHeader.TRANSACTIONAL_FLAG : 0);
        header.putShort(21, (short) attributes);
        header.putInt(23, batch.count - 1);
        header.putLong(27, batch.baseTimestamp);
        header.putLong(35, batch.maxTimestamp);
        boolean anonymous = batch.identity.equals(ProducerIdentity.ANONYMOUS);
        header.putLong(43, batch.identity.id());
        header.putShort(51, anonymous ? NONE : batch.identity.epoch());
        header.putInt(53, anonymous ? NONE : batch.sequence);
        header.putInt(57, batch.count);
        header.putInt(17, crc(batch, plain, header.duplicate().position(BatchHeader.CRC_COVERED_FROM)));
    }

    /**
     * @param covered the bytes from the start of the checksummed region to the end of the first run or of the
     *     compressed batch
     */
    private static int crc(Batch batch, boolean plain, ByteBuffer covered) {
        CRC32C crc = new CRC32C();
        if (plain && batch.crc != null) {
            batch.crc.catchUp();
            crc.update(covered.limit(HEADER_BYTES));
            return BatchHeader.joinCrcs((int) crc.getValue(), batch.crc.value(), batch.crc.bytes());
        }
        crc.update(covered);
        if (plain) {
            for (Run run = batch.first.next; run != null; run = run.next) {
                crc.update(run.chunk.view(run.from, run.size()));
            }
        }
        return (int) crc.getValue();
    }

    /** Returns the sealed batch for sending, with its buffers retained. */
    static FetchedRecords records(Batch batch) {
        if (batch.compressed != null) {
            return FetchedRecords.of(List.of(new FetchedRecords.Bytes(batch.compressed.retainedDuplicate())));
        }
        Run first = batch.first;
        if (first.next == null) {
            return FetchedRecords.of(List.of(new FetchedRecords.Bytes(first.chunk.slice(first.from, first.size()))));
        }
        List<FetchedRecords.Part> parts = new ArrayList<>();
        for (Run run = first; run != null; run = run.next) {
            parts.add(new FetchedRecords.Bytes(run.chunk.slice(run.from, run.size())));
        }
        return FetchedRecords.of(parts);
    }
}
