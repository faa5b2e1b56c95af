package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class AcquiredRecordsTest {
    private static ByteBuffer batch(long offset) {
        return MemoryRecords.withRecords(
                        offset,
                        Compression.gzip().build(),
                        new SimpleRecord(new byte[] {1}),
                        new SimpleRecord(new byte[] {2}))
                .buffer();
    }

    private static AcquiredRecords acquired(ByteBuffer first, ByteBuffer second, long... offsets) {
        return new AcquiredRecords(
                new TopicPartition("jobs", 0),
                ByteBuffer.allocate(1000).put(first).put(second).flip(),
                offsets);
    }

    @Test
    void offsetWithoutARecordIsAGap() {
        AcquiredRecords records = acquired(batch(0), batch(3), 1, 2, 3);

        assertThat(records.take(3).orElseThrow().value()).containsExactly(1);
        assertThat(records.take(2)).isEmpty();
        assertThat(records.take(1).orElseThrow().value()).containsExactly(2);
    }

    @Test
    void recordOfACorruptOrTruncatedBatchIsNeverAGap() {
        AcquiredRecords corrupt = acquired(batch(0).put(62, (byte) 0), batch(2), 1, 2);
        AcquiredRecords truncated = acquired(batch(0), batch(2).limit(65), 1, 2);

        assertThatThrownBy(() -> corrupt.take(1)).isInstanceOf(UnreadableRecordException.class);
        assertThatThrownBy(() -> truncated.take(2)).isInstanceOf(UnreadableRecordException.class);
        assertThat(corrupt.take(2)).isPresent();
        assertThat(truncated.take(1)).isPresent();
    }
}
