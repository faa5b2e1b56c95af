package io.braid.log.erase;

import static io.braid.log.compact.Keyed.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatObject;

import io.braid.log.compact.Keyed;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchEraserTest {
    private static final PartitionKey PARTITION = new PartitionKey(1, 2, 3);

    private static BatchEraser erasing(Long... offsets) {
        return new BatchEraser((topicId, storedAs) -> Optional.of(
                new ErasedRecords.InPartition(100, record -> Set.of(offsets).contains(record.offset()))));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void otherRecordsKeepTheirOffsetsAndTimestamps(CompressionType codec) throws IOException {
        ByteBuffer batch = Keyed.batch(
                Compression.of(codec).build(), 10, 7, record(5, "a", "1"), record(3, "b", "2"), record(9, "a", "3"));

        ByteBuffer left = erasing(10L, 12L).apply(PARTITION, batch);

        assertThat(Keyed.texts(left)).containsExactly("11:b=2@3");
        assertThatObject(Keyed.read(left))
                .extracting(
                        RecordBatch::isValid,
                        RecordBatch::compressionType,
                        RecordBatch::baseOffset,
                        RecordBatch::lastOffset,
                        RecordBatch::maxTimestamp)
                .containsExactly(true, codec, 10L, 12L, 3L);
        assertThat(erasing(10L, 12L).erase(Uuid.ONE_UUID, 0, left)).isEmpty();
    }

    @Test
    void emptiedBatchStillIdentifiesARetry() {
        ByteBuffer batch = Keyed.idempotent(30, 77, (short) 3, 40, record(1, "a", "x"), record(2, "a", "y"));

        assertThatObject(Keyed.read(erasing(30L, 31L).apply(PARTITION, batch)))
                .extracting(
                        RecordBatch::countOrNull,
                        RecordBatch::producerId,
                        RecordBatch::producerEpoch,
                        RecordBatch::baseSequence,
                        RecordBatch::lastSequence)
                .containsExactly(0, 77L, (short) 3, 40, 41);
    }

    @Test
    void markersAndUnreadableBatchesStayUnchanged() throws IOException {
        assertThat(erasing(0L).erase(Uuid.ONE_UUID, 0, EndOfTransaction.of(5, (short) 0, true, 0, 10)))
                .isEmpty();

        ByteBuffer unreadable = Keyed.unreadable(0);
        assertThat(erasing(0L).apply(PARTITION, unreadable)).isSameAs(unreadable);
        assertThatIOException().isThrownBy(() -> erasing(0L).erase(Uuid.ONE_UUID, 0, unreadable));
    }
}
