package io.braid.broker.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.records.RecordInput;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that Kafka's classes can read the repacked batches. */
class BatchPackerTest {
    private static final SourceHeaders HEADERS = new SourceHeaders();

    static {
        HEADERS.set("my.devices.7".getBytes(StandardCharsets.US_ASCII), 3, 9, 3);
    }

    private static SimpleRecord record(int i) {
        byte[] key = i % 3 == 0 ? null : ("key" + i).getBytes(StandardCharsets.UTF_8);
        byte[] value = i % 5 == 4 ? null : "v".repeat(i * 7).getBytes(StandardCharsets.UTF_8);
        Header[] own = Stream.iterate(0, n -> n < i % 4, n -> n + 1)
                .map(n -> new RecordHeader("h" + n, n == 1 ? null : new byte[n]))
                .toArray(Header[]::new);
        return new SimpleRecord(1_000_000_000_000L - i * 50L, key, value, own);
    }

    private static ByteBuffer batch(CompressionType codec, int records) {
        MemoryRecords stored = MemoryRecords.withRecords(
                40,
                Compression.of(codec).build(),
                Stream.iterate(0, i -> i < records, i -> i + 1)
                        .map(BatchPackerTest::record)
                        .toArray(SimpleRecord[]::new));
        return stored.buffer().slice();
    }

    /** Adds the records of a stored batch with offsets from {@code offset} on, and returns how many fit. */
    private static int pack(BatchPacker packer, ByteBuffer stored, long offset, int epoch) throws IOException {
        int taken = 0;
        try (RecordInput record = RecordInput.ofStored(stored, 0, BufferSupplier.NO_CACHING)) {
            for (; record.next(); taken++) {
                byte[] bytes = new byte[record.remaining()];
                record.read(bytes, bytes.length);
                int delta = record.offsetDelta();
                if (!packer.add(
                        offset + delta, epoch, record.timestamp(), bytes, 0, bytes.length, HEADERS, 40L + delta)) {
                    break;
                }
            }
        }
        return taken;
    }

    private static List<MutableRecordBatch> batches(FetchedRecords found) {
        ByteBuffer copy = ByteBuffer.allocate(found.sizeInBytes());
        found.parts()
                .forEach(part -> copy.put(((FetchedRecords.Bytes) part).buffer().nioBuffer()));
        found.release();
        List<MutableRecordBatch> all = new ArrayList<>();
        MemoryRecords.readableRecords(copy.flip()).batches().forEach(all::add);
        all.forEach(MutableRecordBatch::ensureValid);
        return all;
    }

    private static List<Record> records(List<MutableRecordBatch> batches) {
        List<Record> all = new ArrayList<>();
        batches.forEach(batch -> batch.forEach(all::add));
        return all;
    }

    private static String headers(Header[] headers) {
        return Stream.of(headers)
                .map(h -> h.key() + "=" + (h.value() == null ? null : new String(h.value(), StandardCharsets.UTF_8)))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void recordsKeepTheirContentAndGainSourceHeaders(CompressionType codec) throws IOException {
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 1 << 20, 5_000);
        assertThat(pack(packer, batch(codec, 60), 7_000_000_000L, 5)).isEqualTo(60);
        assertThat(pack(packer, batch(codec, 2), 7_000_000_100L, 5)).isEqualTo(2);

        List<MutableRecordBatch> packed = batches(packer.finish());

        assertThat(packed).hasSize(1);
        assertThat(packed.get(0).partitionLeaderEpoch()).isEqualTo(5);
        assertThat(packed.get(0).hasProducerId()).isFalse();
        assertThat(packed.get(0).maxTimestamp()).isEqualTo(1_000_000_000_000L);
        List<Record> all = records(packed);
        assertThat(all).hasSize(62);
        for (int i = 0; i < 62; i++) {
            SimpleRecord sent = record(i % 60);
            Record got = all.get(i);
            assertThat(got.offset()).isEqualTo(i < 60 ? 7_000_000_000L + i : 7_000_000_040L + i);
            assertThat(new SimpleRecord(got.timestamp(), got.key(), got.value(), sent.headers()))
                    .isEqualTo(sent);
            assertThat(headers(got.headers()))
                    .isEqualTo((headers(sent.headers()) + " braid.topic=devices.7 braid.partition=3 braid.offset="
                                    + (40 + i % 60))
                            .trim());
        }
    }

    @Test
    void producerCannotForgeSourceHeaders() throws IOException {
        Header[] own = Stream.of(
                        "braid.topic", "a", "braid.partition", "braid.partitions", "braid.offset", "braid.topic")
                .map(key -> new RecordHeader(key, new byte[] {'x'}))
                .toArray(Header[]::new);
        ByteBuffer stored = MemoryRecords.withRecords(
                        40, Compression.gzip().build(), new SimpleRecord(1, null, new byte[1], own))
                .buffer()
                .slice();
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 1 << 20, 5_000);
        pack(packer, stored, 0, 0);
        LargeRecord large;
        try (RecordInput record = RecordInput.ofStored(stored, 0, BufferSupplier.NO_CACHING)) {
            record.next();
            large = LargeRecord.measure(record, HEADERS);
        }
        ByteBuffer streamed = large.toBatch(stored, 0, HEADERS, BufferSupplier.NO_CACHING);
        packer.addBatch(1, 0, streamed, 0, streamed.limit());

        assertThat(records(batches(packer.finish())))
                .extracting(record -> headers(record.headers()))
                .hasSize(2)
                .containsOnly("a=x braid.partitions=x braid.topic=devices.7 braid.partition=3 braid.offset=40");
    }

    /** Mixes small values with values that are larger than the assembly buffer. */
    @Test
    void largeRecordsStayIntact() throws IOException {
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 10 << 20, 1 << 20);
        SimpleRecord[] sent = Stream.of(1, 16_000, 3, 100_000, 17_000, 5)
                .map(size -> new SimpleRecord(size, null, "x".repeat(size).getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        ByteBuffer stored =
                MemoryRecords.withRecords(40, Compression.NONE, sent).buffer().slice();
        assertThat(pack(packer, stored, 0, 0)).isEqualTo(6);
        List<MutableRecordBatch> packed = batches(packer.finish());
        assertThat(records(packed)).extracting(Record::valueSize).containsExactly(1, 16_000, 3, 100_000, 17_000, 5);
    }

    @Test
    void newLeaderEpochStartsANewBatch() throws IOException {
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 1 << 20, 5_000);
        pack(packer, batch(CompressionType.NONE, 2), 10, 1);
        pack(packer, batch(CompressionType.NONE, 2), 20, 2);
        pack(packer, batch(CompressionType.NONE, 2), 20L + Integer.MAX_VALUE, 2);
        assertThat(batches(packer.finish()))
                .extracting(MutableRecordBatch::baseOffset, MutableRecordBatch::partitionLeaderEpoch)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(10L, 1),
                        org.assertj.core.groups.Tuple.tuple(20L, 2),
                        org.assertj.core.groups.Tuple.tuple(21L + Integer.MAX_VALUE, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 5_000})
    void responseHasAtLeastOneRecordAndRespectsTheLimit(int maxBytes) throws IOException {
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, maxBytes, 100);
        int taken = pack(packer, batch(CompressionType.GZIP, 60), 0, 0);
        FetchedRecords found = packer.finish();
        assertThat(taken).isBetween(1, 59);
        assertThat(found.sizeInBytes()).isLessThanOrEqualTo(Math.max(maxBytes, 200));
        assertThat(records(batches(found))).hasSize(taken);
    }

    @Test
    void skippedRangeBecomesAnEmptyBatch() {
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 0, 0);
        long end = 5L + (1L << 32);
        packer.skipTo(5, end, 3);
        List<MutableRecordBatch> passed = batches(packer.finish());
        assertThat(records(passed)).isEmpty();
        assertThat(passed.get(0).baseOffset()).isEqualTo(5);
        assertThat(passed.get(passed.size() - 1).nextOffset()).isEqualTo(end);
    }

    @Test
    void copiedBatchKeepsItsBytes() {
        ByteBuffer stored = batch(CompressionType.ZSTD, 9);
        BatchPacker packer = new BatchPacker(PooledByteBufAllocator.DEFAULT, 10, 10);
        assertThat(packer.addBatch(77, 5, stored, 0, stored.limit())).isTrue();
        assertThat(packer.addBatch(99, 5, stored, 0, stored.limit())).isFalse();
        List<MutableRecordBatch> taken = batches(packer.finish());
        assertThat(taken).hasSize(1);
        assertThat(taken.get(0).baseOffset()).isEqualTo(77);
        assertThat(taken.get(0).compressionType()).isEqualTo(CompressionType.ZSTD);
        assertThat(taken.get(0).countOrNull()).isEqualTo(9);
    }
}
