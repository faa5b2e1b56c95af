package io.braid.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchCheckTest {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final BatchRules RULES = TestRules.of(1 << 20, false, Long.MAX_VALUE, 3_600_000, false, null);

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void acceptsValidBatchOfEveryCodecUnchanged(CompressionType codec) {
        ByteBuffer batch = batch(codec, 10);
        byte[] before = bytes(batch);

        CheckedBatch checked = BatchCheck.check(batch, RULES, NOW_MS);

        assertThat(checked.error()).isEqualTo(Errors.NONE);
        assertThat(bytes(checked.batch())).isEqualTo(before);
    }

    @Test
    void rejectsAnythingButOneCompleteBatch() {
        ByteBuffer one = batch(CompressionType.NONE, 3);
        ByteBuffer two = ByteBuffer.allocate(one.remaining() * 2);
        two.put(one.duplicate()).put(one.duplicate()).flip();

        assertThat(error(null)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(ByteBuffer.allocate(0))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(one.duplicate().limit(10))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(one.duplicate().limit(one.limit() - 1))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(two)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void rejectsInvalidHeaders() {
        assertThat(error(changed(b -> b.put(16, (byte) 1)))).isEqualTo(Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);
        assertThat(error(changed(b -> b.put(16, (byte) 9)))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(changed(b -> b.putInt(8, -5)))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(changed(b -> b.putInt(8, 20)))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(changed(b -> b.putInt(8, 5000)))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(resealed(b -> b.putInt(57, 5)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putInt(57, -3)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putInt(23, 100)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putShort(21, (short) 7)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putShort(21, (short) 0x20)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putShort(21, (short) 0x10)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.putLong(43, 5)))).isEqualTo(Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void eventLoopAcceptsOnlyValidBatchesThatExpandModerately(CompressionType codec) {
        ByteBuffer batch = direct(batch(codec, 10));
        assertThat(BatchCheck.checkQuickly(batch, RULES, NOW_MS).orElseThrow().error())
                .isEqualTo(Errors.NONE);

        BatchRules tinyRecords = new BatchRules(
                1 << 20, false, Long.MAX_VALUE, 3_600_000, false, null, 3, Long.MAX_VALUE, null, null, null);
        assertThat(BatchCheck.checkQuickly(batch, tinyRecords, NOW_MS)).isEmpty();
        assertThat(BatchCheck.check(batch, tinyRecords, NOW_MS).message()).contains("max.decompressed.message.bytes=3");
        assertThat(BatchCheck.checkQuickly(batch, uncompressed(1 << 20), NOW_MS))
                .isEmpty();
        assertThat(BatchCheck.checkQuickly(batch, RULES, 0))
                .as("timestamps in the future")
                .isEmpty();

        SimpleRecord zeros = new SimpleRecord(NOW_MS, new byte[300_000]);
        ByteBuffer large = direct(
                MemoryRecords.withRecords(Compression.of(codec).build(), zeros).buffer());
        assertThat(BatchCheck.checkQuickly(large, RULES, NOW_MS)).isEmpty();
        assertThat(error(large)).isEqualTo(Errors.NONE);
    }

    private static ByteBuffer direct(ByteBuffer heap) {
        return ByteBuffer.allocateDirect(heap.remaining()).put(heap).flip();
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void rejectsInvalidDelaysExceptInDeadLetters(CompressionType codec) {
        BatchRules hour =
                new BatchRules(1 << 20, false, Long.MAX_VALUE, 0, false, null, 1 << 20, 3_600_000, null, null, null);
        for (int size : List.of(1, 100_000)) {
            SimpleRecord[] records = Stream.of("1h", "61m", "soon")
                    .map(delay -> new SimpleRecord(NOW_MS, null, new byte[size], new Header[] {
                        new RecordHeader("braid.deliver.after", delay.getBytes(StandardCharsets.UTF_8))
                    }))
                    .toArray(SimpleRecord[]::new);
            ByteBuffer batch = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                    .buffer();

            CheckedBatch checked = BatchCheck.check(batch, hour, NOW_MS);

            assertThat(checked.message()).contains("braid.deliver.after='61m'", "retention.ms");
            assertThat(checked.badRecords()).hasSize(2);
            assertThat(BatchCheck.check(batch, hour.withAnyHeaders(), NOW_MS).error())
                    .isEqualTo(Errors.NONE);
        }
    }

    @Test
    void rejectsWrongCrc() {
        assertThat(error(changed(b -> b.put(70, (byte) (b.get(70) ^ 1))))).isEqualTo(Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsRecordsWithWrongLengths() {
        assertThat(error(resealed(b -> b.put(61, (byte) 0x7e)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.put(65, (byte) 0x7e))))
                .as("a key that is longer than its record")
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.put(b.limit() - 1, (byte) 2))))
                .as("a missing header")
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(resealed(b -> b.put(61, (byte) 1)))).isEqualTo(Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void rejectsCorruptCompressedData(CompressionType codec) {
        Random random = new Random(7);
        for (int round = 0; round < 50; round++) {
            ByteBuffer batch = batch(codec, 10);
            for (int i = BatchHeader.SIZE; i < batch.limit(); i++) {
                batch.put(i, (byte) random.nextInt());
            }
            seal(batch);

            assertThat(error(batch)).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Test
    void rejectsBatchAboveDecompressedSizeLimit() {
        byte[] zeros = new byte[8 << 20];
        List<SimpleRecord> records = new ArrayList<>();
        for (int i = 0; i < 65; i++) {
            records.add(new SimpleRecord(NOW_MS, null, zeros));
        }
        ByteBuffer bomb = MemoryRecords.withRecords(Compression.zstd().build(), records.toArray(SimpleRecord[]::new))
                .buffer();

        assertThat(error(bomb)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void rejectsBatchAboveMaxMessageBytes() {
        BatchRules small = TestRules.of(100, false, Long.MAX_VALUE, Long.MAX_VALUE, false, null);

        assertThat(BatchCheck.check(batch(CompressionType.NONE, 10), small, NOW_MS)
                        .error())
                .isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void rejectsTimestampsOutsideTopicLimits() {
        BatchRules rules = TestRules.of(1 << 20, false, 60_000, 60_000, false, null);

        assertThat(BatchCheck.check(at(NOW_MS + 60_001), rules, NOW_MS).error()).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(BatchCheck.check(at(NOW_MS - 60_001), rules, NOW_MS).error()).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(BatchCheck.check(at(NOW_MS - 60_000), rules, NOW_MS).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void rejectsRecordsWithoutKeyOnCompactedTopic() {
        BatchRules compacted = TestRules.of(1 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, true, null);
        ByteBuffer keyless = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(NOW_MS, null, "v".getBytes(StandardCharsets.UTF_8)))
                .buffer();

        assertThat(BatchCheck.check(keyless, compacted, NOW_MS).error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(BatchCheck.check(batch(CompressionType.LZ4, 3), compacted, NOW_MS)
                        .error())
                .isEqualTo(Errors.NONE);
    }

    @Test
    void anyNegativeKeyLengthMeansNoKey() {
        BatchRules compacted = TestRules.of(1 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, true, null);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(NOW_MS, null, new byte[1]))
                .buffer();
        int keyLength = DefaultRecordBatch.RECORD_BATCH_OVERHEAD + 4;
        assertThat(batch.get(keyLength)).isEqualTo((byte) 1);
        batch.put(keyLength, (byte) 3); // -2
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(DefaultRecordBatch.CRC_OFFSET + 4));
        batch.putInt(DefaultRecordBatch.CRC_OFFSET, (int) crc.getValue());

        assertThat(BatchCheck.check(batch, compacted, NOW_MS).error()).isEqualTo(Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void maxTimestampInHeaderIsCorrected(CompressionType codec) {
        for (long sent : new long[] {-1, 0, NOW_MS - 1, NOW_MS + 30_000, Long.MAX_VALUE}) {
            ByteBuffer batch = batch(codec, 10);
            byte[] right = bytes(batch);
            batch.putLong(35, sent);
            seal(batch);

            CheckedBatch checked = BatchCheck.check(batch, RULES, NOW_MS);

            assertThat(checked.error()).isEqualTo(Errors.NONE);
            assertThat(bytes(checked.batch())).isEqualTo(right);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void recordsWithoutTimestampHaveNone(CompressionType codec) {
        BatchRules narrow = TestRules.of(1 << 20, false, 1_000, 1_000, false, null);
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.of(codec).build(),
                        new SimpleRecord(RecordBatch.NO_TIMESTAMP, new byte[1], new byte[1]),
                        new SimpleRecord(RecordBatch.NO_TIMESTAMP, new byte[1], new byte[1]))
                .buffer();

        CheckedBatch checked = BatchCheck.check(batch, narrow, NOW_MS);

        assertThat(checked.error()).as("missing timestamps are not too old").isEqualTo(Errors.NONE);
        assertThat(BatchHeader.maxTimestamp(checked.batch(), 0)).isEqualTo(-1);
    }

    @Test
    void deleteHorizonFlagFromProducerIsCleared() {
        ByteBuffer batch = resealed(b -> b.putShort(21, (short) 0x40));

        CheckedBatch checked = BatchCheck.check(batch, RULES, NOW_MS);

        var stored = only(checked.batch());
        assertThat(stored.deleteHorizonMs()).isEmpty();
        assertThat(stored.maxTimestamp()).isEqualTo(NOW_MS);
        stored.ensureValid();
    }

    @Test
    void rejectsRecordsWithWrongOffsetDeltas() {
        ByteBuffer batch = batch(CompressionType.NONE, 3);
        int second = BatchHeader.SIZE + 1 + batch.get(BatchHeader.SIZE) / 2;
        assertThat(batch.get(second + 3)).as("offset delta 1").isEqualTo((byte) 2);
        batch.put(second + 3, (byte) 0);
        seal(batch);

        assertThat(error(batch)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void listsInvalidRecords() {
        BatchRules rules = TestRules.of(1 << 20, false, 60_000, 60_000, true, null);
        byte[] x = {1};
        ByteBuffer keyless = MemoryRecords.withRecords(
                        Compression.lz4().build(),
                        new SimpleRecord(NOW_MS, x, x),
                        new SimpleRecord(NOW_MS, null, x),
                        new SimpleRecord(NOW_MS, x, x),
                        new SimpleRecord(NOW_MS, null, x))
                .buffer();
        ByteBuffer early = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(NOW_MS, x, x), new SimpleRecord(NOW_MS + 60_001, x, x))
                .buffer();

        CheckedBatch withoutKeys = BatchCheck.check(keyless, rules, NOW_MS);
        CheckedBatch fromTheFuture = BatchCheck.check(early, rules, NOW_MS);

        assertThat(withoutKeys.error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(withoutKeys.badRecords())
                .extracting(CheckedBatch.BadRecord::index)
                .containsExactly(1, 3);
        assertThat(fromTheFuture.error()).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(fromTheFuture.badRecords())
                .extracting(CheckedBatch.BadRecord::index)
                .containsExactly(1);
        assertThat(fromTheFuture.badRecords().get(0).message()).contains("message.timestamp.after.max.ms=60000");
    }

    @Test
    void limitsNumberOfListedRecords() {
        BatchRules compacted = TestRules.of(1 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, true, null);
        SimpleRecord[] keyless = new SimpleRecord[5_000];
        Arrays.fill(keyless, new SimpleRecord(NOW_MS, null, new byte[1]));

        CheckedBatch checked = BatchCheck.check(
                MemoryRecords.withRecords(Compression.NONE, keyless).buffer(), compacted, NOW_MS);

        assertThat(checked.badRecords()).hasSize(RecordRules.MAX_BAD_RECORDS);
    }

    @Test
    void setsLogAppendTimeAndUpdatesCrc() {
        BatchRules stamped = TestRules.of(1 << 20, true, Long.MAX_VALUE, Long.MAX_VALUE, false, null);

        CheckedBatch checked = BatchCheck.check(batch(CompressionType.NONE, 3), stamped, NOW_MS + 5);

        assertThat(checked.logAppendTimeMs()).isEqualTo(NOW_MS + 5);
        var stored =
                MemoryRecords.readableRecords(checked.batch()).batchIterator().next();
        stored.ensureValid();
        assertThat(stored.timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
        assertThat(stored.maxTimestamp()).isEqualTo(NOW_MS + 5);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void recompressionPreservesProducerIdentity(CompressionType codec) {
        ByteBuffer sent = MemoryRecords.withIdempotentRecords(
                        Compression.gzip().build(),
                        77L,
                        (short) 3,
                        21,
                        records(5).toArray(SimpleRecord[]::new))
                .buffer();
        BatchRules rules = TestRules.of(1 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, false, codec);

        CheckedBatch checked = BatchCheck.check(sent, rules, NOW_MS);

        assertThat(checked.error()).isEqualTo(Errors.NONE);
        var stored =
                MemoryRecords.readableRecords(checked.batch()).batchIterator().next();
        stored.ensureValid();
        assertThat(stored.compressionType()).isEqualTo(codec);
        assertThat(stored.producerId()).isEqualTo(77);
        assertThat(stored.producerEpoch()).isEqualTo((short) 3);
        assertThat(stored.baseSequence()).isEqualTo(21);
        List<String> values = new ArrayList<>();
        for (Record r : stored) {
            values.add(StandardCharsets.UTF_8.decode(r.value()).toString());
        }
        assertThat(values).containsExactly("value-0", "value-1", "value-2", "value-3", "value-4");
    }

    @Test
    void recompressedBatchMayGrowUpToLimit() {
        byte[] value = new byte[20 << 20];
        value[5_000_000] = 1;
        ByteBuffer sent = MemoryRecords.withRecords(
                        Compression.zstd().build(), new SimpleRecord(NOW_MS, new byte[] {1}, value))
                .buffer();
        assertThat(sent.remaining()).isLessThan(100_000);

        CheckedBatch stored = BatchCheck.check(sent.duplicate(), uncompressed(21 << 20), NOW_MS);
        CheckedBatch rejected = BatchCheck.check(sent.duplicate(), uncompressed(20 << 20), NOW_MS);

        Record record = MemoryRecords.readableRecords(stored.batch())
                .records()
                .iterator()
                .next();
        assertThat(record.value()).isEqualTo(ByteBuffer.wrap(value));
        assertThat(rejected.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(rejected.message()).contains("20971520");
    }

    private static BatchRules uncompressed(int maxBytes) {
        return TestRules.of(maxBytes, false, Long.MAX_VALUE, Long.MAX_VALUE, true, CompressionType.NONE);
    }

    /** No input makes validation throw, and every accepted batch is readable and matches its header. */
    @Test
    void survivesRandomlyMutatedBatches() {
        Random random = new Random(42);
        for (int round = 0; round < 5000; round++) {
            CompressionType codec = CompressionType.forId(random.nextInt(5));
            ByteBuffer batch = batch(codec, 1 + random.nextInt(5));
            for (int flips = random.nextInt(6); flips >= 0; flips--) {
                batch.put(random.nextInt(batch.limit()), (byte) random.nextInt());
            }
            if (random.nextBoolean()) {
                seal(batch);
            }
            batch.limit(random.nextInt(4) == 0 ? random.nextInt(batch.limit()) : batch.limit());

            CheckedBatch checked = BatchCheck.check(batch, RULES, NOW_MS);

            if (checked.error() == Errors.NONE) {
                assertReadable(checked.batch());
            }
        }
    }

    private static void assertReadable(ByteBuffer batch) {
        var stored = only(batch);
        stored.ensureValid();
        long offset = stored.baseOffset();
        long greatest = RecordBatch.NO_TIMESTAMP;
        for (Record record : stored) {
            assertThat(record.offset()).isEqualTo(offset++);
            greatest = Math.max(greatest, record.timestamp());
        }
        assertThat(offset - stored.baseOffset()).isEqualTo(stored.countOrNull().longValue());
        assertThat(stored.maxTimestamp()).isEqualTo(greatest);
    }

    // ---- helpers

    private static MutableRecordBatch only(ByteBuffer batch) {
        return MemoryRecords.readableRecords(batch.slice()).batchIterator().next();
    }

    private static Errors error(ByteBuffer records) {
        return BatchCheck.check(records, RULES, NOW_MS).error();
    }

    private static List<SimpleRecord> records(int count) {
        List<SimpleRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(new SimpleRecord(
                    NOW_MS,
                    ("key-" + i).getBytes(StandardCharsets.UTF_8),
                    ("value-" + i).getBytes(StandardCharsets.UTF_8)));
        }
        return records;
    }

    private static ByteBuffer batch(CompressionType codec, int count) {
        return MemoryRecords.withRecords(
                        Compression.of(codec).build(), records(count).toArray(SimpleRecord[]::new))
                .buffer();
    }

    private static ByteBuffer at(long timestampMs) {
        return MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(timestampMs, new byte[] {1}, new byte[] {2}))
                .buffer();
    }

    private static ByteBuffer changed(Consumer<ByteBuffer> change) {
        ByteBuffer batch = batch(CompressionType.NONE, 1);
        change.accept(batch);
        return batch;
    }

    private static ByteBuffer resealed(Consumer<ByteBuffer> change) {
        ByteBuffer batch = changed(change);
        seal(batch);
        return batch;
    }

    private static void seal(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(21));
        batch.putInt(17, (int) crc.getValue());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
