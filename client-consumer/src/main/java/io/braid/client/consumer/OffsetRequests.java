package io.braid.client.consumer;

import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.protocol.fetch.OffsetLookups;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends ListOffsets and OffsetForLeaderEpoch requests to one broker. Stateless; called on the event loop. */
final class OffsetRequests {
    static final long LATEST = -1;
    static final long EARLIEST = -2;

    private static final int LIST_OFFSETS_VERSIONS = 7;
    private static final int EPOCH_VERSIONS = 4;
    private static final short FIRST_EPOCH_VERSION_FOR_CONSUMERS = 3;
    private static final int CONSUMER = -1;

    private OffsetRequests() {}

    /**
     * The query for one partition.
     *
     * @param leaderEpoch the current leader epoch, or -1 if unknown
     * @param timestamp a timestamp, {@link #LATEST}, {@link #EARLIEST}, or the epoch whose end offset is requested
     */
    record Query(int leaderEpoch, long timestamp) {}

    /**
     * The result for one partition.
     *
     * @param offset negative if there is none
     * @param timestampMs the timestamp of the record at the offset, or -1
     * @param leaderEpoch the epoch of the record at the offset, or -1
     * @param failure null on success
     */
    record Result(long offset, long timestampMs, int leaderEpoch, RuntimeException failure) {
        static Result failed(RuntimeException failure) {
            return new Result(-1, -1, -1, failure);
        }
    }

    /** Looks up offsets. The future always completes normally, with a result for each query. */
    static CompletableFuture<Map<TopicPartition, Result>> offsets(
            BrokerLink link, Map<TopicPartition, Query> queries, IsolationLevel isolation, Duration timeout) {
        ListOffsetsRequestData request = OffsetLookups.request(queries.keySet(), (at, data) -> {
            Query query = queries.get(at);
            data.setCurrentLeaderEpoch(query.leaderEpoch()).setTimestamp(query.timestamp());
        });
        request.setIsolationLevel(isolation.id());
        return send(link, ApiKeys.LIST_OFFSETS, LIST_OFFSETS_VERSIONS, request, timeout, queries, response -> {
            Map<TopicPartition, Result> found = new HashMap<>();
            OffsetLookups.results((ListOffsetsResponseData) response)
                    .forEach((at, p) ->
                            found.put(at, result(p.errorCode(), p.offset(), p.timestamp(), p.leaderEpoch())));
            return found;
        });
    }

    /**
     * Looks up the end offsets of epochs. If the broker does not support this for consumers (before Kafka 2.3), the
     * result indicates no truncation.
     */
    static CompletableFuture<Map<TopicPartition, Result>> epochEnds(
            BrokerLink link, Map<TopicPartition, Query> queries, Duration timeout) {
        if (!link.versions().speaks(ApiKeys.OFFSET_FOR_LEADER_EPOCH.id)
                || link.versions().version(ApiKeys.OFFSET_FOR_LEADER_EPOCH, EPOCH_VERSIONS)
                        < FIRST_EPOCH_VERSION_FOR_CONSUMERS) {
            Map<TopicPartition, Result> all = new HashMap<>();
            queries.keySet().forEach(at -> all.put(at, new Result(Long.MAX_VALUE, -1, -1, null)));
            return CompletableFuture.completedFuture(all);
        }
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(CONSUMER);
        queries.forEach((at, query) -> {
            OffsetForLeaderTopic topic = request.topics().find(at.topic());
            if (topic == null) {
                topic = new OffsetForLeaderTopic().setTopic(at.topic());
                request.topics().add(topic);
            }
            topic.partitions()
                    .add(new OffsetForLeaderPartition()
                            .setPartition(at.partition())
                            .setCurrentLeaderEpoch(query.leaderEpoch())
                            .setLeaderEpoch((int) query.timestamp()));
        });
        return send(link, ApiKeys.OFFSET_FOR_LEADER_EPOCH, EPOCH_VERSIONS, request, timeout, queries, response -> {
            Map<TopicPartition, Result> found = new HashMap<>();
            ((OffsetForLeaderEpochResponseData) response).topics().forEach(topic -> topic.partitions()
                    .forEach(p -> found.put(
                            new TopicPartition(topic.topic(), p.partition()),
                            result(p.errorCode(), p.endOffset(), -1, p.leaderEpoch()))));
            return found;
        });
    }

    private static Result result(short code, long offset, long timestampMs, int leaderEpoch) {
        Errors error = Errors.forCode(code);
        return error == Errors.NONE
                ? new Result(offset, timestampMs, leaderEpoch, null)
                : Result.failed(error.exception());
    }

    private interface Reading {
        Map<TopicPartition, Result> read(ApiMessage response);
    }

    private static CompletableFuture<Map<TopicPartition, Result>> send(
            BrokerLink link,
            ApiKeys key,
            int versions,
            ApiMessage request,
            Duration timeout,
            Map<TopicPartition, Query> queries,
            Reading reading) {
        CompletableFuture<ApiMessage> sent;
        try {
            sent = link.send(key.id, link.versions().version(key, versions), request, timeout);
        } catch (RuntimeException e) {
            sent = CompletableFuture.failedFuture(e);
        }
        return sent.handle((response, thrown) -> {
            Map<TopicPartition, Result> responses = new HashMap<>(thrown == null ? reading.read(response) : Map.of());
            RuntimeException failure = thrown == null
                    ? new ApiException("the broker's response omits a partition")
                    : failure(Failures.cause(thrown));
            queries.keySet().forEach(at -> responses.putIfAbsent(at, Result.failed(failure)));
            responses.keySet().retainAll(queries.keySet());
            return responses;
        });
    }

    static RuntimeException failure(Throwable cause) {
        if (cause instanceof java.util.concurrent.TimeoutException) {
            return new TimeoutException(cause.getMessage(), cause);
        }
        if (cause instanceof IOException) {
            return new DisconnectException(cause.getMessage(), cause);
        }
        return cause instanceof RuntimeException known ? known : new ApiException(cause);
    }
}
