package io.braid.perf.replay;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** An idempotent Produce request with acks=all, in a direct buffer. Owned by one thread. */
final class EncodedProduce {
    static final short VERSION = 12;

    private static final int TIMEOUT_MS = 30_000;
    private static final int CRC_OFFSET = DefaultRecordBatch.CRC_OFFSET;
    private static final int SEQUENCE_OFFSET = DefaultRecordBatch.RECORDS_COUNT_OFFSET - Integer.BYTES;

    private final ByteBuffer frame;
    /** Slices of the frame. */
    private final ByteBuffer[] batches;

    private final CRC32C crc = new CRC32C();

    EncodedProduce(String topic, List<Integer> partitions, long producerId, RequestShape shape, JsonValues values) {
        TopicProduceData data = new TopicProduceData().setName(topic);
        for (int partition : partitions) {
            SimpleRecord[] records = new SimpleRecord[shape.records()];
            long nowMs = System.currentTimeMillis();
            Arrays.setAll(records, i -> new SimpleRecord(nowMs, values.next(shape.valueBytes())));
            data.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.withIdempotentRecords(
                                    shape.compression(), producerId, (short) 0, 0, records)));
        }
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData().add(data);
        RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, VERSION, "braid-perf-replay", 0);
        ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION);
        frame = ByteBuffer.allocateDirect(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body);
        RequestHeader.parse(frame.position(Integer.BYTES));
        batches = parse(frame).partitionData().stream()
                .map(partition -> ((MemoryRecords) partition.records()).buffer())
                .toArray(ByteBuffer[]::new);
    }

    /** Parses the body of such a request without copying its records. */
    static TopicProduceData parse(ByteBuffer body) {
        return new ProduceRequestData(new ByteBufferAccessor(body), VERSION)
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
