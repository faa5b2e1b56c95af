package io.braid.perf.replay;

import io.braid.perf.wire.Api;
import io.braid.perf.wire.Requests;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;

/** An idempotent Produce request with acks=all, in a direct buffer. Owned by one thread. */
final class EncodedProduce {
    private static final int CRC_OFFSET = DefaultRecordBatch.CRC_OFFSET;
    private static final int SEQUENCE_OFFSET = DefaultRecordBatch.RECORDS_COUNT_OFFSET - Integer.BYTES;

    private final ByteBuffer frame;

    /** Slices of the frame. */
    private final ByteBuffer[] batches;

    private final CRC32C crc = new CRC32C();

    EncodedProduce(List<TopicPartition> partitions, long producerId, RequestShape shape, JsonValues values) {
        ProduceRequestData request = Requests.produce(partitions, partition -> {
            SimpleRecord[] records = new SimpleRecord[shape.records()];
            long nowMs = System.currentTimeMillis();
            Arrays.setAll(records, i -> new SimpleRecord(nowMs, values.next(shape.valueBytes())));
            return MemoryRecords.withIdempotentRecords(shape.compression(), producerId, (short) 0, 0, records);
        });
        frame = Api.PRODUCE.frame("braid-perf-replay", request);
        RequestHeader.parse(frame.position(Integer.BYTES));
        batches = parse(frame).partitionData().stream()
                .map(partition -> ((MemoryRecords) partition.records()).buffer())
                .toArray(ByteBuffer[]::new);
    }

    /** Parses the body of such a request without copying its records. */
    static TopicProduceData parse(ByteBuffer body) {
        return new ProduceRequestData(new ByteBufferAccessor(body), Api.PRODUCE.version())
                .topicData()
                .iterator()
                .next();
    }

    /** Sets the base sequence and the checksum of every batch, and returns the frame. Does not allocate. */
    ByteBuffer withSequence(int sequence) {
        for (ByteBuffer batch : batches) {
            batch.putInt(SEQUENCE_OFFSET, sequence);
            crc.reset();
            crc.update(batch.position(CRC_OFFSET + Integer.BYTES));
            batch.putInt(CRC_OFFSET, (int) crc.getValue());
        }
        return frame.clear();
    }
}
