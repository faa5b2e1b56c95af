package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.share.AcquiredRange;
import io.braid.protocol.records.FetchedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryBatchesTest {
    /** Each step delivers a few records of one of two batches with the same offsets, as before and after a truncation. */
    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void windowsDeliverTheRecordsOfTheStoredBatch(String codec) throws IOException {
        Random random = new Random(1);
        List<SimpleRecord[]> versions = Stream.of("a", "b")
                .map(name -> IntStream.range(0, 2000)
                        .mapToObj(i -> new SimpleRecord(
                                5000 + i,
                                (name + i).repeat(i == 700 ? 20_000 : 30).getBytes(UTF_8)))
                        .toArray(SimpleRecord[]::new))
                .toList();
        List<ByteBuffer> stored = versions.stream()
                .map(records -> MemoryRecords.withRecords(
                                1000L, Compression.of(codec).build(), records)
                        .buffer())
                .toList();
        BatchWindows.Slot slot = new BatchWindows().of("jobs");
        Set<BatchWindows.Window> windows = Collections.newSetFromMap(new IdentityHashMap<>());

        for (int next = 0; next < 1995; next++) {
            int version = next / 450 % 2;
            int first = random.nextInt(200) == 0 ? random.nextInt(next + 1) : next;
            int last = first + random.nextInt(4);
            Selection selection = new Selection(List.of(new AcquiredRange(1000 + first, 1000 + last, 1)));
            try (DeliveryBatches batches = new DeliveryBatches(selection, 1 << 20, true, slot)) {
                batches.add(new QueueBatch(stored.get(version), 0, 1000, 1000, Uuid.ONE_UUID, "jobs", 0, false));
                FetchedRecords fetched = batches.finish();
                MemoryRecords sent = MemoryRecords.readableRecords(
                        ((FetchedRecords.Bytes) fetched.parts().get(0)).buffer().nioBuffer());

                assertThat(sent.batches()).allMatch(batch -> batch.isValid());
                assertThat(sent.records())
                        .filteredOn(record -> selection.ceiling(record.offset()) == record.offset())
                        .map(record -> new SimpleRecord(record))
                        .containsExactly(Arrays.copyOfRange(versions.get(version), first, last + 1));
                fetched.release();
            }
            assertThat(selection.delivered(new ArrayList<>()))
                    .containsExactly(new AcquiredRange(1000 + first, 1000 + last, 1));
            windows.add(slot.get());
        }
        assertThat(windows).hasSizeBetween(5, 60);
    }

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

        try (DeliveryBatches batches = new DeliveryBatches(selection, 1 << 20, true, new BatchWindows().of("jobs"))) {
            batches.add(new QueueBatch(stored, 0, 1000, 1002, Uuid.ONE_UUID, "jobs", 0, false));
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
