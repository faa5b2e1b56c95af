package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.share.AcquiredRange;
import io.braid.protocol.records.FetchedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryBatchesTest {
    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void extractsTheSelectedRecordsThatAreNotDeleted(String codec) throws IOException {
        // Neighbors have equal lengths, or long ones that differ only in their third byte.
        SimpleRecord[] written = IntStream.range(0, 200)
                .mapToObj(i -> new SimpleRecord(
                        5000 + i,
                        "x".repeat(i / 3 == 50 ? 16_384 * (i - 149) : i / 3 * 3).getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new);
        ByteBuffer stored = MemoryRecords.withRecords(
                        1000L, Compression.of(codec).build(), written)
                .buffer()
                .asReadOnlyBuffer();
        Selection selection =
                new Selection(List.of(new AcquiredRange(1000, 1003, 1), new AcquiredRange(1199, 1199, 2)));

        try (DeliveryBatches batches = new DeliveryBatches(selection, 1 << 20, true)) {
            batches.add(new SourceBatch(stored, 0, 1000, 1002, Uuid.ONE_UUID, "jobs", 0, false));
            FetchedRecords fetched = batches.finish();
            MemoryRecords sent = MemoryRecords.readableRecords(
                    ((FetchedRecords.Bytes) fetched.parts().get(0)).buffer().nioBuffer());

            assertThat(sent.batches()).allMatch(batch -> batch.isValid());
            assertThat(sent.records()).map(record -> record.offset()).containsExactly(1002L, 1003L, 1199L);
            assertThat(sent.records())
                    .map(record -> new SimpleRecord(record))
                    .containsExactly(written[2], written[3], written[199]);
            fetched.release();
        }
        assertThat(selection.delivered(new ArrayList<>()))
                .containsExactly(new AcquiredRange(1002, 1003, 1), new AcquiredRange(1199, 1199, 2));
    }
}
