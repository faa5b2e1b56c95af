package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.coordinator.ProducerIdentity;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;

/**
 * Handles AddPartitionsToTxn, with which clients before KIP-890 declare the partitions that they will write to. The
 * coordinator stores only the shards of these partitions. From version 4, the request comes from brokers and may list
 * several transactions.
 */
public record AddPartitionsToTxnHandler(
        TransactionCoordinator transactions, MetadataSource metadata, Authorizer authorizer)
        implements RespondingHandler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> {
    private static final int BATCHED_VERSION = 4;

    @Override
    public CompletableFuture<AddPartitionsToTxnResponseData> respond(
            Caller caller, short version, AddPartitionsToTxnRequestData request) {
        if (version >= BATCHED_VERSION && !authorizer.allowsOnCluster(caller, AclOperation.CLUSTER_ACTION)) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
        List<CompletableFuture<AddPartitionsToTxnResult>> results = new ArrayList<>();
        for (AddPartitionsToTxnTransaction transaction : transactions(version, request)) {
            results.add(add(caller, version, transaction));
        }
        return Futures.all(results).thenApply(done -> response(version, done));
    }

    private CompletableFuture<AddPartitionsToTxnResult> add(
            Caller caller, short version, AddPartitionsToTxnTransaction transaction) {
        boolean fromClient = version < BATCHED_VERSION;
        if (fromClient
                && !TransactionAccess.allows(authorizer, caller, AclOperation.WRITE, transaction.transactionalId())) {
            return CompletableFuture.completedFuture(all(transaction, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (transaction.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(all(transaction, Errors.INVALID_REQUEST));
        }
        ClusterImage image = metadata.image();
        TreeSet<Participant> shards = new TreeSet<>();
        boolean valid = true;
        for (AddPartitionsToTxnTopic topic : transaction.topics()) {
            for (int partition : topic.partitions()) {
                valid &= validate(caller, fromClient, image, topic.name(), partition) == Errors.NONE;
                if (valid) {
                    shards.add(Participant.shard(
                            image.topic(topic.name()).orElseThrow().shardOf(partition)));
                }
            }
        }
        if (!valid) {
            return CompletableFuture.completedFuture(each(transaction, (topic, partition) -> {
                Errors error = validate(caller, fromClient, image, topic, partition);
                return error == Errors.NONE ? Errors.OPERATION_NOT_ATTEMPTED : error;
            }));
        }
        ProducerIdentity producer = new ProducerIdentity(transaction.producerId(), transaction.producerEpoch());
        return transactions
                .add(transaction.transactionalId(), producer, List.copyOf(shards), transaction.verifyOnly())
                .handle((error, thrown) -> all(
                        transaction,
                        TransactionAccess.forVersion(thrown == null ? error : Errors.forException(thrown), version)));
    }

    private Errors validate(Caller caller, boolean fromClient, ClusterImage image, String name, int partition) {
        if (fromClient && !authorizer.allowsOnTopic(caller, AclOperation.WRITE, name)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        Optional<TopicImage> topic = image.topic(name);
        boolean exists =
                topic.isPresent() && partition >= 0 && partition < topic.get().partitionCount();
        return exists ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    @Override
    public AddPartitionsToTxnResponseData failure(short version, AddPartitionsToTxnRequestData request, Errors error) {
        if (version >= BATCHED_VERSION) {
            return new AddPartitionsToTxnResponseData().setErrorCode(error.code());
        }
        return response(
                version,
                transactions(version, request).stream()
                        .map(transaction -> all(transaction, error))
                        .toList());
    }

    private static List<AddPartitionsToTxnTransaction> transactions(
            short version, AddPartitionsToTxnRequestData request) {
        AddPartitionsToTxnRequestData batched = version >= BATCHED_VERSION
                ? request
                : new AddPartitionsToTxnRequest(request, version)
                        .normalizeRequest()
                        .data();
        return List.copyOf(batched.transactions());
    }

    private static AddPartitionsToTxnResult all(AddPartitionsToTxnTransaction transaction, Errors error) {
        return each(transaction, (topic, partition) -> error);
    }

    private static AddPartitionsToTxnResult each(
            AddPartitionsToTxnTransaction transaction, BiFunction<String, Integer, Errors> errors) {
        AddPartitionsToTxnTopicResultCollection topics = new AddPartitionsToTxnTopicResultCollection();
        for (AddPartitionsToTxnTopic topic : transaction.topics()) {
            AddPartitionsToTxnTopicResult row = new AddPartitionsToTxnTopicResult().setName(topic.name());
            for (int partition : topic.partitions()) {
                row.resultsByPartition()
                        .add(new AddPartitionsToTxnPartitionResult()
                                .setPartitionIndex(partition)
                                .setPartitionErrorCode(
                                        errors.apply(topic.name(), partition).code()));
            }
            topics.add(row);
        }
        return new AddPartitionsToTxnResult()
                .setTransactionalId(transaction.transactionalId())
                .setTopicResults(topics);
    }

    private static AddPartitionsToTxnResponseData response(short version, List<AddPartitionsToTxnResult> results) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        if (version < BATCHED_VERSION) {
            return response.setResultsByTopicV3AndBelow(results.get(0).topicResults());
        }
        AddPartitionsToTxnResultCollection all = new AddPartitionsToTxnResultCollection();
        results.forEach(all::add);
        return response.setResultsByTransaction(all);
    }
}
