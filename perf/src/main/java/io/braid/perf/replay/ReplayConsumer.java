package io.braid.perf.replay;

import io.braid.perf.wire.Connection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * A connection that fetches the same range of offsets repeatedly, with the size limits of kafka-clients. It reads only
 * the batch headers, and checks that their offsets are contiguous. Owned by one thread.
 */
final class ReplayConsumer implements Closeable {
    private static final short VERSION = 12;
    private static final int PARTITION_BYTES = 1 << 20;
    private static final int RESPONSE_BYTES = 50 << 20;
    private static final int WAIT_MS = 500;

    private final Assignment assignment;
    private final long[] startOffsets;
    private final long[] endOffsets;
    private final FetchPartition[] positions;
    private final FetchRequestData request;
    private final Connection connection;

    /** Connects. The arrays are indexed by partition. */
    ReplayConsumer(Assignment assignment, long[] startOffsets, long[] endOffsets) throws IOException {
        this.assignment = assignment;
        this.startOffsets = startOffsets;
        this.endOffsets = endOffsets;
        positions = new FetchPartition[endOffsets.length];
        FetchTopic topic = new FetchTopic().setTopic(assignment.topic());
        for (int partition : assignment.partitions()) {
            positions[partition] = new FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(startOffsets[partition])
                    .setPartitionMaxBytes(PARTITION_BYTES);
            topic.partitions().add(positions[partition]);
        }
        request = new FetchRequestData()
                .setMinBytes(1)
                .setMaxBytes(RESPONSE_BYTES)
                .setMaxWaitMs(WAIT_MS)
                .setTopics(List.of(topic));
        connection = new Connection(assignment.leader());
    }

    /** Reads all records at least once, and starts over until the deadline. */
    Traffic read(long deadlineNs) throws IOException {
        long records =
                Arrays.stream(endOffsets).sum() - Arrays.stream(startOffsets).sum();
        Traffic total = Traffic.NONE;
        do {
            if (total.records() % records == 0) {
                assignment
                        .partitions()
                        .forEach(partition -> positions[partition].setFetchOffset(startOffsets[partition]));
            }
            total = total.plus(fetch());
        } while (total.records() < records || System.nanoTime() - deadlineNs < 0);
        return total;
    }

    private Traffic fetch() throws IOException {
        ByteBufferAccessor body = connection.call(ApiKeys.FETCH, VERSION, request);
        int bytes = body.remaining();
        FetchResponseData response = new FetchResponseData(body, VERSION);
        Errors.forCode(response.errorCode()).maybeThrow();
        long records = 0;
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                int partition = data.partitionIndex();
                assignment.requireSuccess(partition, data.errorCode());
                assignment.requireOffset(partition, data.highWatermark(), endOffsets[partition]);
                if (data.records() instanceof MemoryRecords batches) {
                    records += advance(positions[partition], batches.buffer());
                }
            }
        }
        return new Traffic(1, records, bytes);
    }

    /** Advances the position past the complete batches, and returns the number of their records. */
    private long advance(FetchPartition position, ByteBuffer batches) throws IOException {
        long from = position.fetchOffset();
        for (int at = 0, end; at + DefaultRecordBatch.RECORD_BATCH_OVERHEAD <= batches.limit(); at = end) {
            end = at + Records.LOG_OVERHEAD + batches.getInt(at + Records.SIZE_OFFSET);
            if (end > batches.limit()) {
                break;
            }
            assignment.requireOffset(position.partition(), batches.getLong(at), position.fetchOffset());
            position.setFetchOffset(
                    position.fetchOffset() + batches.getInt(at + DefaultRecordBatch.RECORDS_COUNT_OFFSET));
        }
        return position.fetchOffset() - from;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
