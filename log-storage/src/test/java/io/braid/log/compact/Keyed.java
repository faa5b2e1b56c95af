package io.braid.log.compact;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Builds batches of keyed records and formats their contents. */
public final class Keyed {
    private Keyed() {}

    /** Builds a record. A null value makes it a tombstone. */
    public static SimpleRecord record(long timestampMs, String key, String value) {
        return new SimpleRecord(timestampMs, bytes(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    public static ByteBuffer batch(Compression codec, long baseOffset, int leaderEpoch, SimpleRecord... records) {
        return MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        baseOffset,
                        codec,
                        TimestampType.CREATE_TIME,
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        RecordBatch.NO_SEQUENCE,
                        leaderEpoch,
                        false,
                        records)
                .buffer();
    }

    public static ByteBuffer idempotent(
            long baseOffset, long producerId, short epoch, int sequence, SimpleRecord... records) {
        return MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        baseOffset,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        producerId,
                        epoch,
                        sequence,
                        0,
                        false,
                        records)
                .buffer();
    }

    /** Builds a batch with a record of key "a", after more empty gzip members than the broker reads. */
    public static ByteBuffer unreadable(long offset) throws IOException {
        ByteBuffer sound = batch(Compression.gzip().build(), offset, 0, record(1, "a", "old"));
        ByteArrayOutputStream member = new ByteArrayOutputStream();
        new GZIPOutputStream(member).close();
        ByteBuffer batch = ByteBuffer.allocate(16 << 10).put(sound.slice(0, BatchHeader.SIZE));
        for (int i = 0; i < 2 * Decompression.MAX_EMPTY_GZIP_MEMBERS; i++) {
            batch.put(member.toByteArray());
        }
        batch.put(sound.position(BatchHeader.SIZE)).flip();
        BatchHeader.setCompression(batch, 0, CompressionType.GZIP.id, batch.limit());
        return batch;
    }

    /** Builds a gzip batch in which only the last byte follows too many empty members, so only a copy of its last record fails. */
    public static ByteBuffer unreadableAtEnd(long offset, SimpleRecord... records) throws IOException {
        byte[] plain = Utils.toArray(batch(Compression.NONE, offset, 0, records));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(plain, 0, BatchHeader.SIZE);
        try (GZIPOutputStream member = new GZIPOutputStream(out)) {
            member.write(plain, BatchHeader.SIZE, plain.length - BatchHeader.SIZE - 1);
        }
        for (int i = 0; i < 2 * Decompression.MAX_EMPTY_GZIP_MEMBERS; i++) {
            new GZIPOutputStream(out).close();
        }
        try (GZIPOutputStream member = new GZIPOutputStream(out)) {
            member.write(plain[plain.length - 1]);
        }
        ByteBuffer batch = ByteBuffer.wrap(out.toByteArray());
        BatchHeader.setCompression(batch, 0, CompressionType.GZIP.id, batch.limit());
        return batch;
    }

    public static RecordBatch read(ByteBuffer batch) {
        return MemoryRecords.readableRecords(batch.duplicate())
                .batches()
                .iterator()
                .next();
    }

    /** Formats the records as {@code offset:key=value@timestamp}. */
    public static List<String> texts(ByteBuffer batch) {
        List<String> texts = new ArrayList<>();
        for (Record record : read(batch)) {
            texts.add(
                    record.offset() + ":" + text(record.key()) + "=" + text(record.value()) + "@" + record.timestamp());
        }
        return texts;
    }

    public static String text(ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
