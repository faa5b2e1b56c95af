package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.TransactionSummary;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeTransactions. The state comes from the coordinator, and the partitions from the participating shards.
 */
public record DescribeTransactionsHandler(
        TransactionCoordinator transactions, MetadataSource metadata, Authorizer authorizer)
        implements ChargingHandler<DescribeTransactionsRequestData, DescribeTransactionsResponseData> {

    @Override
    public CompletableFuture<DescribeTransactionsResponseData> respond(
            Caller caller, short version, DescribeTransactionsRequestData request, ResponseMemory memory) {
        return ChargedRows.collect(
                        request.transactionalIds(),
                        id -> id,
                        id -> describe(caller, id).exceptionally(thrown -> failed(id, Errors.forException(thrown))),
                        memory,
                        version)
                .thenApply(states -> new DescribeTransactionsResponseData().setTransactionStates(states));
    }

    private CompletableFuture<TransactionState> describe(Caller caller, String id) {
        if (!TransactionAccess.allows(authorizer, caller, AclOperation.DESCRIBE, id)) {
            return CompletableFuture.completedFuture(failed(id, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(failed(id, Errors.INVALID_REQUEST));
        }
        return transactions
                .describe(id)
                .thenCompose(found -> found.open()
                        ? transactions.partitions(id).thenApply(open -> state(found, topics(caller, open)))
                        : CompletableFuture.completedFuture(state(found, new TopicDataCollection())));
    }

    private TopicDataCollection topics(Caller caller, List<OpenPartition> open) {
        ClusterImage image = metadata.image();
        TopicDataCollection topics = new TopicDataCollection();
        Set<OpenPartition> listed = new HashSet<>();
        for (OpenPartition one : open) {
            Optional<TopicImage> known = image.topic(one.topicId());
            // A transaction that spans a move is open in several copies of the partition.
            int partition = known.map(topic -> topic.relocations().partitionOf(one.partition()))
                    .orElse(-1);
            if (partition >= 0
                    && listed.add(new OpenPartition(one.topicId(), partition))
                    && authorizer
                            .quietly()
                            .allowsOnTopic(
                                    caller, AclOperation.DESCRIBE, known.get().name())) {
                TopicData topic = topics.find(known.get().name());
                if (topic == null) {
                    topic = new TopicData().setTopic(known.get().name()).setPartitions(new ArrayList<>());
                    topics.add(topic);
                }
                topic.partitions().add(partition);
            }
        }
        List<Integer> unavailable = open.stream()
                .filter(OpenPartition::isUnavailableShard)
                .map(OpenPartition::partition)
                .toList();
        if (!unavailable.isEmpty()) {
            topics.add(new TopicData().setTopic(OpenPartition.UNAVAILABLE_SHARD).setPartitions(unavailable));
        }
        return topics;
    }

    private static TransactionState state(TransactionSummary found, TopicDataCollection topics) {
        return new TransactionState()
                .setTransactionalId(found.transactionalId())
                .setTransactionState(found.state())
                .setTransactionTimeoutMs(found.timeoutMs())
                .setTransactionStartTimeMs(found.startedMs())
                .setProducerId(found.producer().id())
                .setProducerEpoch(found.producer().epoch())
                .setTopics(topics);
    }

    private static TransactionState failed(String id, Errors error) {
        return new TransactionState().setTransactionalId(id).setErrorCode(error.code());
    }

    @Override
    public DescribeTransactionsResponseData failure(
            short version, DescribeTransactionsRequestData request, Errors error) {
        return new DescribeTransactionsResponseData()
                .setTransactionStates(request.transactionalIds().stream()
                        .map(id -> failed(id, error))
                        .toList());
    }
}
