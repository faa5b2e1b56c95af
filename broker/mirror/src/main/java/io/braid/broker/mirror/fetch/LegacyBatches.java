package io.braid.broker.mirror.fetch;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Converts record formats 0 and 1, which Braid does not store, to format 2. Each message or compressed message set
 * becomes one batch with the same offsets, timestamps and codec. Stateless.
 */
final class LegacyBatches {

    /** Kafka's classes hold a whole message set on the heap. */
    private static final int MAX_DECOMPRESSED_BYTES = 32 << 20;

    private static final int MAGIC_END = 17;

    private LegacyBatches() {}

    /** Returns whether the first batch, at index 0, has an old format. */
    static boolean startsWithOne(ByteBuffer records) {
        return records.limit() >= MAGIC_END && (BatchHeader.magic(records, 0) & ~1) == 0;
    }

    /** Converts the leading old batches. Returns empty if the first one is corrupt or too large. */
    static Optional<ByteBuffer> convert(ByteBuffer records) {
        ByteArrayOutputStream converted = new ByteArrayOutputStream();
        try {
            for (RecordBatch batch : MemoryRecords.readableRecords(records).batches()) {
                if (!(batch instanceof AbstractLegacyRecordBatch legacy)) {
                    break;
                }
                ByteBuffer one = convert(legacy);
                converted.write(one.array(), one.arrayOffset() + one.position(), one.remaining());
            }
        } catch (IOException | RuntimeException e) {
            if (converted.size() == 0) {
                return Optional.empty();
            }
        }
        return Optional.of(ByteBuffer.wrap(converted.toByteArray()));
    }

    private static ByteBuffer convert(AbstractLegacyRecordBatch batch) throws IOException {
        batch.ensureValid();
        Decompression.requireLibrary(batch.compressionType());
        Compression codec = Compression.of(batch.compressionType()).build();
        if (batch.isCompressed()) {
            checkSize(batch, codec);
        }
        boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(batch.sizeInBytes() + BatchHeader.SIZE),
                RecordBatch.MAGIC_VALUE_V2,
                codec,
                appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                batch.baseOffset(),
                appendTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP)) {
            for (Record record : batch) {
                builder.appendWithOffset(record.offset(), record.timestamp(), record.key(), record.value());
            }
            return builder.build().buffer();
        }
    }

    private static void checkSize(AbstractLegacyRecordBatch batch, Compression codec) throws IOException {
        try (InputStream messages = codec.wrapForInput(batch.value(), batch.magic(), BufferSupplier.NO_CACHING)) {
            byte[] chunk = new byte[8192];
            long size = 0;
            for (int read = messages.read(chunk); read >= 0; read = messages.read(chunk)) {
                size += read;
                if (size > MAX_DECOMPRESSED_BYTES) {
                    throw new IOException("the message set is too large");
                }
            }
        }
    }
}
