package io.braid.cli.mirror.verify;

import io.braid.broker.operations.PartitionOperations;
import io.braid.broker.operations.RequestSender;
import io.braid.cli.mirror.verify.ClusterReader.Result;
import io.braid.cli.mirror.verify.PartitionReader.Batch;
import io.braid.cli.mirror.verify.PartitionReader.Outcome;
import io.braid.protocol.fetch.AbortFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Builds ListOffsets and Fetch requests, and interprets their responses. Stateless. */
final class LogRequests {

    /** The last version that identifies topics by name. */
    private static final int FETCH_VERSIONS = 12;

    private static final int FETCH_BYTES = 1 << 20;
    private static final int FETCH_WAIT_MS = 500;

    private LogRequests() {}

    static CompletableFuture<Map<TopicPartition, Result<Long>>> offsets(
            RequestSender leader, List<TopicPartition> partitions, long timestamp, IsolationLevel isolation) {
        return new PartitionOperations(leader)
                .offsets(partitions, isolation, (partition, query) -> query.setTimestamp(timestamp))
                .thenApply(found -> {
                    Map<TopicPartition, Result<Long>> offsets = new HashMap<>();
                    found.values().removeIf(one -> one.errorCode() == Errors.NONE.code() && one.offset() < 0);
                    found.forEach((partition, one) -> offsets.put(partition, result(one.errorCode(), one.offset())));
                    return offsets;
                });
    }

    /**
     * Fetches from an offset. The result is empty if the fetch must be retried.
     *
     * @param end an offset that the partition is known to have reached at this isolation level
     */
    static CompletableFuture<Map<TopicPartition, Result<PartitionData>>> fetch(
            RequestSender leader, TopicPartition partition, long offset, long end, IsolationLevel isolation) {
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(FETCH_WAIT_MS)
                .setMinBytes(1)
                .setMaxBytes(FETCH_BYTES)
                .setIsolationLevel(isolation.id())
                .setTopics(List.of(new FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition.partition())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(FETCH_BYTES)))));
        return leader.request(request, FETCH_VERSIONS, FetchResponseData.class).thenApply(response -> {
            Errors.forCode(response.errorCode()).maybeThrow();
            return response.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(data -> data.errorCode() != Errors.NONE.code()
                            || FetchResponse.recordsSize(data) > 0
                            || (response.throttleTimeMs() == 0 && readable(data, isolation) >= end))
                    .findFirst()
                    .map(data -> Map.of(partition, result(data.errorCode(), data)))
                    .orElse(Map.of());
        });
    }

    /** Returns the offset up to which an empty response proves a gap. A new leader's may be briefly too low. */
    private static long readable(PartitionData data, IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
    }

    private static <T> Result<T> result(short errorCode, T value) {
        return errorCode == Errors.NONE.code()
                ? Result.of(value)
                : Result.failed(Errors.forCode(errorCode).exception());
    }

    /**
     * Returns the batches of a response, with the outcomes that a consumer would derive.
     *
     * @throws CorruptRecordException if a checksum is wrong, or if the records do not reach {@code offset}
     */
    static List<Batch> batches(PartitionData response, long offset, IsolationLevel isolation) {
        AbortFilter filter = new AbortFilter(Objects.requireNonNullElse(response.abortedTransactions(), List.of()));
        List<Batch> batches = new ArrayList<>();
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(response);
        ByteBuffer bytes = records.buffer();
        int at = bytes.position();
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            boolean visible = filter.isVisible(bytes, at);
            at += batch.sizeInBytes();
            Outcome outcome = Outcome.COMMITTED;
            if (batch.isTransactional() && !batch.isControlBatch()) {
                if (isolation == IsolationLevel.READ_UNCOMMITTED) {
                    outcome = Outcome.UNDECIDED;
                } else if (!visible) {
                    outcome = Outcome.ABORTED;
                }
            }
            if (batch.lastOffset() >= offset) {
                batches.add(new Batch(batch, outcome));
            }
        }
        if (batches.isEmpty() && records.sizeInBytes() > 0) {
            throw new CorruptRecordException("the response has no complete batch at offset " + offset);
        }
        return batches;
    }
}
