package io.braid.broker.gateway;

import io.braid.protocol.TaggedValues;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Splits Produce by partition leader. A batch is retried only if that cannot duplicate it: shards deduplicate
 * idempotent batches, and with acks=1 a rejected batch was not written. In other cases the client receives the error,
 * as it would without a gateway.
 */
final class ProduceRouting
        extends SplitRouting<ProduceRequestData, PartitionProduceData, ProduceResponseData, PartitionProduceResponse> {
    private static final short ACKS_ALL = -1;

    private static final Request<ProduceRequestData, PartitionProduceData> REQUESTS = Request.writing(
            ItemLayout.byTopic(
                    ProduceRequestData::topicData,
                    TopicProduceData::name,
                    TopicProduceData::topicId,
                    key -> new TopicProduceData().setName(key.name()).setTopicId(key.topicId()),
                    TopicProduceData::partitionData,
                    PartitionProduceData::index),
            original -> new ProduceRequestData()
                    .setAcks(original.acks())
                    .setTimeoutMs(original.timeoutMs())
                    .setTransactionalId(original.transactionalId()));
    private static final Response<ProduceResponseData, PartitionProduceResponse> RESPONSES = new Response<>(
            ItemLayout.byTopic(
                    ProduceResponseData::responses,
                    TopicProduceResponse::name,
                    TopicProduceResponse::topicId,
                    key -> new TopicProduceResponse().setName(key.name()).setTopicId(key.topicId()),
                    TopicProduceResponse::partitionResponses,
                    PartitionProduceResponse::index),
            throttleMs -> new ProduceResponseData().setThrottleTimeMs(throttleMs),
            ProduceResponseData::throttleTimeMs,
            PartitionProduceResponse::errorCode,
            (row, error) -> new PartitionProduceResponse()
                    .setIndex(row.partition())
                    .setErrorCode(error)
                    .setBaseOffset(-1)
                    .setLogAppendTimeMs(-1)
                    .setLogStartOffset(-1));

    ProduceRouting() {
        super(RouteKind.LEADER, REQUESTS, RESPONSES);
    }

    /**
     * Pipelining is safe: idempotent batches have sequence numbers, and other batches are not retried after a lost
     * response.
     */
    @Override
    public boolean canPipeline() {
        return true;
    }

    @Override
    boolean isDetectedWhenLate(PartitionProduceData requested) {
        return hasProducerId(requested);
    }

    @Override
    ProduceResponseData response(int throttleMs, List<RoutedItem<PartitionProduceResponse>> rows) {
        rows.forEach(row -> row.data().setCurrentLeader(new LeaderIdAndEpoch()));
        return super.response(throttleMs, rows);
    }

    @Override
    boolean canRetry(ProduceRequestData request, PartitionProduceData requested, Errors error) {
        return !mayBeWritten(error)
                || (error == Errors.NOT_LEADER_OR_FOLLOWER && request.acks() != ACKS_ALL)
                || hasProducerId(requested);
    }

    static boolean mayBeWritten(Errors error) {
        return error == Errors.NETWORK_EXCEPTION || error == Errors.NOT_LEADER_OR_FOLLOWER;
    }

    @Override
    public boolean leavesDoubt(ApiMessage errorResponse) {
        return responseItems((ProduceResponseData) errorResponse).stream()
                .anyMatch(row -> mayBeWritten(error(row.data())));
    }

    /**
     * Any error of a conditional append by key, except a timeout, promises that nothing was written. A broker that
     * reports no version has rejected the retry before it could recognize a duplicate.
     */
    @Override
    public ApiMessage inDoubt(ApiMessage request, ApiMessage response) {
        Set<RoutedItem.Key> conditional = requestItems((ProduceRequestData) request).stream()
                .filter(row -> TaggedValues.find(row.data(), KeyCondition.TAG).isPresent()
                        || TaggedValues.find(row.data(), KeyRequirement.TAG).isPresent())
                .map(RoutedItem::key)
                .collect(Collectors.toSet());
        for (RoutedItem<PartitionProduceResponse> row : responseItems((ProduceResponseData) response)) {
            PartitionProduceResponse result = row.data();
            if (conditional.contains(row.key())
                    && error(result) != Errors.NONE
                    && KeyCondition.versionIn(result).isEmpty()
                    && KeyRequirement.unmetIn(result).isEmpty()) {
                result.setErrorMessage(doubt(error(result), result.errorMessage()))
                        .setErrorCode(lost().code());
            }
        }
        return response;
    }

    static String doubt(Errors retryError, String message) {
        return "the batch may or may not have been written, and its retry failed: "
                + retryError.exception(message).getMessage();
    }

    private static boolean hasProducerId(PartitionProduceData requested) {
        return sequence(requested) >= 0;
    }

    /** Returns the batch's first sequence, or a negative number if it has no producer id. */
    static int sequence(PartitionProduceData requested) {
        if (!(requested.records() instanceof MemoryRecords records) || records.sizeInBytes() < BatchHeader.SIZE) {
            return -1;
        }
        ByteBuffer batch = records.buffer();
        return BatchHeader.producerId(batch, batch.position()) < 0
                ? -1
                : BatchHeader.baseSequence(batch, batch.position());
    }

    /**
     * A batch is out of order while the gateway is holding its predecessor for a retry. A new leader that does not know
     * the producer reports this as NOT_ENOUGH_REPLICAS.
     */
    @Override
    boolean isOutOfOrderError(Errors error) {
        return error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || error == Errors.NOT_ENOUGH_REPLICAS;
    }

    /** Clients know that the batch may have been written despite this error. */
    @Override
    Errors lost() {
        return Errors.REQUEST_TIMED_OUT;
    }
}
