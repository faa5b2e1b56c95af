package io.braid.protocol.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.records.Decompression.Source;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

@Timeout(120)
class DecompressionTest {
    private static final int BLOCK_BYTES = 128 << 10;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void streamReadsWhatKafkaWrites(CompressionType codec) throws IOException {
        Random random = new Random(1);
        SimpleRecord[] records = new SimpleRecord[20];
        for (int i = 0; i < records.length; i++) {
            byte[] value = new byte[random.nextInt(40_000)];
            random.nextBytes(value);
            Header[] headers = {new RecordHeader("h", value)};
            records[i] = new SimpleRecord(random.nextInt(1_000_000), i % 2 == 0 ? null : new byte[i], value, headers);
        }
        ByteBuffer batch = MemoryRecords.withRecords(7, Compression.of(codec).build(), records)
                .buffer();

        try (RecordInput stream = new RecordInput(batch, 0, Source.REQUEST, BufferSupplier.create())) {
            for (int i = 0; i < records.length; i++) {
                assertThat(stream.next()).isTrue();
                assertThat(stream.offset()).isEqualTo(7 + i);
                assertThat(stream.timestamp()).isEqualTo(records[i].timestamp());
                assertThat(stream.skipField()).isEqualTo(i % 2 == 0 ? -1 : i);
                byte[] value = new byte[stream.readVarint()];
                stream.read(value, value.length);
                assertThat(ByteBuffer.wrap(value)).isEqualTo(records[i].value());
            }
            assertThatThrownBy(() -> stream.skip(stream.remaining() + 1)).isInstanceOf(IOException.class);
            assertThat(stream.next()).isFalse();
        }
    }

    /** Builds zstd frames of zeros, each with the given number of blocks and a window of 128 MiB. */
    private static ByteBuffer zstd(int... blocksOfFrames) {
        ByteBuffer data = ByteBuffer.allocate(64 << 10).order(ByteOrder.LITTLE_ENDIAN);
        for (int blocks : blocksOfFrames) {
            data.putInt(0xFD2FB528).put((byte) 0).put((byte) (17 << 3));
            for (int left = blocks; left > 0; left--) {
                data.putInt(BLOCK_BYTES << 3 | 2 | (left == 1 ? 1 : 0)); // an RLE block and its byte
            }
        }
        return data.flip();
    }

    private static InputStream open(ByteBuffer zstd, Source source) throws IOException {
        return Decompression.open(CompressionType.ZSTD, zstd, source, BufferSupplier.NO_CACHING);
    }

    @Test
    void zstdNeedsItsWindowOrItsOutputWhicheverIsSmaller() throws IOException {
        assertThat(CodecMemory.of(CompressionType.ZSTD, zstd(2))).isEqualTo(2 * BLOCK_BYTES);
        assertThat(CodecMemory.of(CompressionType.ZSTD, zstd(1, 2000, 1))).isEqualTo(128 << 20);
        try (InputStream in = open(zstd(2, 1), Source.REQUEST)) {
            assertThat(in.readAllBytes()).hasSize(3 * BLOCK_BYTES);
        }
    }

    @Test
    void storedBatchAboveTheBudgetIsReadAlone() throws Exception {
        assertThat(Decompression.BUDGET_BYTES)
                .as("the budget of the test's heap")
                .isLessThan(128 << 20);
        assertThatThrownBy(() -> open(zstd(2000), Source.REQUEST)).isInstanceOf(DecompressionLimitException.class);

        FutureTask<Integer> other = new FutureTask<>(() -> {
            try (InputStream in = open(zstd(8), Source.REQUEST)) {
                return in.read();
            }
        });
        Thread thread = new Thread(other);
        try (InputStream in = open(zstd(2000), Source.LOG)) {
            assertThat(in.read()).isZero();
            thread.start();
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> thread.getState() == Thread.State.WAITING || other.isDone());
            assertThat(other).isNotDone();
        }
        assertThat(other.get()).isZero();
    }

    @Test
    void storedSnappyBlockAboveTheBudgetNeedsOnlyItsWindow() throws IOException {
        int copies = Math.toIntExact(Decompression.BUDGET_BYTES / 64 + 1);
        try (InputStream in = openSnappy(repeatedByte(copies, 1), Source.LOG)) {
            int budget = Math.toIntExact(Decompression.BUDGET_BYTES);
            assertThat(Decompression.tryReserve(budget))
                    .as("the budget is free")
                    .isTrue();
            Decompression.release(budget);
            assertThat(in.read()).isEqualTo(7);
            assertThat(in.transferTo(OutputStream.nullOutputStream())).isEqualTo(64L * copies + 1);
        }
        assertThatThrownBy(() -> openSnappy(repeatedByte(copies, 1), Source.REQUEST))
                .isInstanceOf(DecompressionLimitException.class);
        assertThatThrownBy(() -> openSnappy(repeatedByte(copies, 64 * copies), Source.LOG))
                .isInstanceOf(DecompressionLimitException.class);
    }

    /** Builds a snappy block of one literal byte, copies of 64 bytes, and a last copy of one byte from the given distance. */
    private static ByteBuffer repeatedByte(int copies, int lastDistance) {
        ByteBuffer data = ByteBuffer.allocate(3 * copies + 16).order(ByteOrder.LITTLE_ENDIAN);
        ByteUtils.writeUnsignedVarint(64 * copies + 2, data);
        data.put((byte) 0).put((byte) 7);
        for (int i = 0; i < copies; i++) {
            data.put((byte) (63 << 2 | 2)).putShort((short) 1);
        }
        return data.put((byte) 3).putInt(lastDistance).flip();
    }

    private static InputStream openSnappy(ByteBuffer data, Source source) throws IOException {
        return Decompression.open(CompressionType.SNAPPY, data, source, BufferSupplier.NO_CACHING);
    }

    @Test
    void windowedSnappyAgreesWithTheLibraryOnValidAndCorruptData() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            byte[] plain = new byte[200 + random.nextInt(round < 10 ? 300_000 : 1000)];
            random.nextBytes(plain);
            for (int i = 0; i < plain.length / 50; i++) {
                System.arraycopy(
                        plain,
                        random.nextInt(plain.length - 100),
                        plain,
                        random.nextInt(plain.length - 100),
                        random.nextInt(100));
            }
            ByteArrayOutputStream framed = new ByteArrayOutputStream();
            try (OutputStream out = new SnappyOutputStream(framed)) {
                out.write(plain);
            }
            byte[] block = Snappy.compress(plain);
            for (byte[] data : List.of(block, framed.toByteArray())) {
                assertThat(windowed(data)).isEqualTo(plain);
            }

            block[random.nextInt(block.length)] = (byte) random.nextInt();
            if (Snappy.isValidCompressedBuffer(block)) {
                assertThat(windowed(block)).isEqualTo(Snappy.uncompress(block));
            } else {
                assertThatThrownBy(() -> windowed(block)).isInstanceOf(IOException.class);
            }
        }
    }

    private static byte[] windowed(byte[] snappy) throws IOException {
        ByteBuffer data = ByteBuffer.wrap(snappy);
        return new WindowedSnappy(data, (int) WindowedSnappy.windowBytes(data)).readAllBytes();
    }
}
