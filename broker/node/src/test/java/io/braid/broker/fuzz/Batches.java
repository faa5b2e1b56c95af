package io.braid.broker.fuzz;

import io.braid.protocol.message.ByteWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Generates record batches of every codec. Their CRCs are valid, so the node has to detect odd contents by parsing them. */
final class Batches {
    private static final int TRANSACTIONAL = 0x10;
    private static final int MEBIBYTE = 1 << 20;

    /** Compressed payloads of one huge record. They are cached because compressing them takes up to seconds. */
    private static final Map<String, byte[]> HUGE_RECORDS = new ConcurrentHashMap<>();

    private final Choices choices;
    private final FieldValues values;

    Batches(Choices choices, FieldValues values) {
        this.choices = choices;
        this.values = values;
    }

    byte[] next() {
        CompressionType codec = choices.pick(CompressionType.values());
        if (choices.oneIn(200)) {
            int mebibytes = choices.pick(4, 12, 20, 60, 300);
            // Gzip is slow.
            CompressionType dense = (choices.oneIn(3) && mebibytes < 100) ? CompressionType.GZIP : CompressionType.ZSTD;
            boolean inKey = choices.oneIn(2);
            return batch(
                    dense,
                    1,
                    HUGE_RECORDS.computeIfAbsent(
                            dense + " " + mebibytes + " " + inKey, key -> hugeRecord(dense, mebibytes, inKey)));
        }
        int count = choices.size(choices.oneIn(30) ? 20_000 : 6);
        int oddRecord = choices.below(count);
        ByteWriter records = new ByteWriter();
        for (int i = 0; i < count; i++) {
            record(records, i, i == oddRecord);
        }
        byte[] plain = rarely() ? Mutations.mutate(choices, records.toByteArray()) : records.toByteArray();
        byte[] compressed = compress(codec, plain, 0, new byte[0]);
        return batch(codec, count, choices.odd() ? Mutations.mutate(choices, compressed) : compressed);
    }

    /** A batch has many fields, and the node stores it only if nearly all of them are plausible. */
    private boolean rarely() {
        return choices.odd() && choices.oneIn(3);
    }

    private long rarelyOdd(boolean mayBeOdd, long plausible, int bits) {
        return mayBeOdd && rarely() ? choices.boundary(bits) : plausible;
    }

    private byte[] batch(CompressionType codec, int count, byte[] payload) {
        boolean idempotent = values.isTransactional() || choices.oneIn(4);
        long timestamp = choices.number(System.currentTimeMillis(), Long.SIZE);
        ByteWriter body = new ByteWriter();
        body.writeInt16((short) (codec.id
                | (values.isTransactional() ? TRANSACTIONAL : 0)
                | (choices.odd() ? 1 << choices.below(16) : 0)));
        body.writeInt32((int) rarelyOdd(true, count - 1, Integer.SIZE));
        body.writeLong(timestamp);
        body.writeLong(choices.number(timestamp, Long.SIZE));
        body.writeLong(rarelyOdd(true, idempotent ? values.number("producer_id") : -1, Long.SIZE));
        body.writeInt16((short) rarelyOdd(true, idempotent ? values.number("producer_epoch") : -1, Short.SIZE));
        body.writeInt32((int) choices.number(idempotent ? 0 : -1, Integer.SIZE));
        body.writeInt32((int) rarelyOdd(true, count, Integer.SIZE));
        body.writeRaw(payload);
        CRC32C crc = new CRC32C();
        crc.update(body.toByteArray());

        ByteWriter batch = new ByteWriter();
        batch.writeLong(rarelyOdd(true, 0, Long.SIZE));
        batch.writeInt32((int) rarelyOdd(true, body.size() + 9L, Integer.SIZE));
        batch.writeInt32((int) choices.number(-1, Integer.SIZE));
        batch.writeByte((int) rarelyOdd(true, 2, Byte.SIZE));
        batch.writeInt32((int) crc.getValue());
        batch.writeRaw(body.toByteArray());
        return batch.toByteArray();
    }

    private void record(ByteWriter out, int index, boolean odd) {
        ByteWriter record = new ByteWriter();
        record.writeByte((int) rarelyOdd(odd, 0, Byte.SIZE));
        record.writeSigned(odd ? choices.number(0, Long.SIZE) : 0);
        record.writeSigned(rarelyOdd(odd, index, Integer.SIZE));
        field(record, "key" + choices.below(20), odd);
        field(record, choices.pick("text", "{\"a\":[1]}", ""), odd);
        int headers = odd && choices.odd() ? choices.size(50_000) : choices.below(2);
        record.writeSigned(rarelyOdd(odd, headers, Integer.SIZE));
        for (int i = 0; i < headers; i++) {
            field(record, i == 0 ? "braid.topic" : "", odd && i == 0);
            field(record, "", odd && i == 0);
        }
        out.writeSigned(rarelyOdd(odd, record.size(), Integer.SIZE));
        out.writeRaw(record.toByteArray());
    }

    private void field(ByteWriter out, String plausible, boolean odd) {
        if (odd && choices.oneIn(12)) {
            out.writeSigned(-1);
            return;
        }
        byte[] bytes = OddStrings.encode(
                odd && choices.odd()
                        ? choices.pick(new JsonValues(choices).any(), OddStrings.next(choices, plausible))
                        : plausible);
        out.writeSigned(rarelyOdd(odd, bytes.length, Integer.SIZE));
        out.writeRaw(bytes);
    }

    /** Compresses a valid record whose key or value consists of zeros. */
    private static byte[] hugeRecord(CompressionType codec, int mebibytes, boolean inKey) {
        ByteWriter before = new ByteWriter();
        before.writeRaw(new byte[inKey ? 3 : 4]); // attributes, timestamp delta, offset delta, and an empty key
        before.writeSigned((long) mebibytes * MEBIBYTE);
        byte[] after = new byte[inKey ? 2 : 1]; // an empty value, and no headers
        ByteWriter start = new ByteWriter();
        start.writeSigned(before.size() + (long) mebibytes * MEBIBYTE + after.length);
        start.writeRaw(before.toByteArray());
        return compress(codec, start.toByteArray(), mebibytes, after);
    }

    private static byte[] compress(CompressionType codec, byte[] start, int mebibytesOfZeros, byte[] end) {
        ByteBufferOutputStream buffer = new ByteBufferOutputStream(1024);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(buffer, (byte) 2)) {
            out.write(start);
            for (int i = 0; i < mebibytesOfZeros; i++) {
                out.write(new byte[MEBIBYTE]);
            }
            out.write(end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Utils.toArray(buffer.buffer().flip());
    }
}
