package io.braid.perf.replay;

import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import io.braid.perf.wire.Requests;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * A connection that fetches the same range of offsets repeatedly, with the size limits of kafka-clients. It reads only
 * the batch headers, and checks that their offsets are contiguous. Owned by one thread.
 */
final class ReplayConsumer implements Closeable {
    private static final int RESPONSE_BYTES = 50 << 20;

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
        request = Requests.fetch(assignment.topicPartitions(), RESPONSE_BYTES, i -> 0); // Each read sets the offsets.
        request.topics().get(0).partitions().forEach(position -> positions[position.partition()] = position);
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
        connection.send(Api.FETCH, request);
        ByteBuffer body = connection.receive(Api.FETCH);
        int bytes = body.remaining();
        FetchResponseData response = Api.FETCH.parse(body);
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
