package io.braid.broker.offset;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.topic.Rejections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles DescribeProducers (KIP-664): returns the idempotent producers of partitions, from any replica. The shard's
 * thread only takes a snapshot, and a reader thread scans it. Thread-safe.
 */
public record DescribeProducersHandler(PartitionLookup lookup)
        implements RespondingHandler<DescribeProducersRequestData, DescribeProducersResponseData> {
    private static final int NO_EPOCH = -1;

    @Override
    public CompletableFuture<DescribeProducersResponseData> respond(
            Caller caller, short version, DescribeProducersRequestData request) {
        List<PartitionLookup.RequestedPartition<String>> requested = new ArrayList<>();
        request.topics().forEach(topic -> {
            String invalid =
                    Rejections.invalidName(topic.name()).map(ApiError::message).orElse("");
            topic.partitionIndexes()
                    .forEach(p -> requested.add(
                            new PartitionLookup.RequestedPartition<>(topic.name(), p, NO_EPOCH, invalid)));
        });
        Map<PartitionLookup.RequestedPartition<String>, ProducerDescriptions.Known> producers =
                new ConcurrentHashMap<>();
        CompletableFuture<DescribeProducersResponseData> response = new CompletableFuture<>();
        lookup.snapshot(
                requested,
                caller,
                AclOperation.READ,
                (snapshots, a, cold) -> {
                    a.takeStored(snapshots, NO_EPOCH, true, null, cold, now -> a.snapshot = now);
                    a.producers(snapshots).ifPresent(known -> producers.put(a, known::newest));
                },
                () -> response.completeAsync(
                        () -> response(request, new ProducerDescriptions(requested, producers)), INLINE));
        return response;
    }

    /** @param partitions called for each partition in the order of the request */
    private static DescribeProducersResponseData response(
            DescribeProducersRequestData request, IntFunction<PartitionResponse> partitions) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        for (TopicRequest topic : request.topics()) {
            TopicResponse one = new TopicResponse().setName(topic.name());
            topic.partitionIndexes().forEach(p -> one.partitions().add(partitions.apply(p)));
            response.topics().add(one);
        }
        return response;
    }

    @Override
    public DescribeProducersResponseData failure(short version, DescribeProducersRequestData request, Errors error) {
        return response(request, partition -> ProducerDescriptions.failed(partition, error, error.message()));
    }
}
