package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.coordinator.ProducerIdentity;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Handles AddOffsetsToTxn, which clients before KIP-890 send before they commit a group's offsets in a transaction. */
public record AddOffsetsToTxnHandler(
        TransactionCoordinator transactions, MetadataSource metadata, Authorizer authorizer)
        implements RespondingHandler<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData> {

    @Override
    public CompletableFuture<AddOffsetsToTxnResponseData> respond(
            Caller caller, short version, AddOffsetsToTxnRequestData request) {
        Optional<TopicImage> offsets = metadata.image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
        Errors rejection = Errors.NONE;
        if (!TransactionAccess.allows(authorizer, caller, AclOperation.WRITE, request.transactionalId())) {
            rejection = Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        } else if (!authorizer.allows(caller, AclOperation.READ, ResourceType.GROUP, request.groupId())) {
            rejection = Errors.GROUP_AUTHORIZATION_FAILED;
        } else if (request.transactionalId().isEmpty()) {
            rejection = Errors.INVALID_REQUEST;
        } else if (offsets.isEmpty()) {
            rejection = Errors.COORDINATOR_NOT_AVAILABLE; // FindCoordinator for the group creates the topic
        }
        if (rejection != Errors.NONE) {
            return CompletableFuture.completedFuture(failure(version, request, rejection));
        }
        Participant group = Participant.offsets(CoordinatorTopic.partitionOf(request.groupId(), offsets.get()));
        return transactions
                .add(
                        request.transactionalId(),
                        new ProducerIdentity(request.producerId(), request.producerEpoch()),
                        List.of(group),
                        false)
                .thenApply(error -> failure(version, request, error));
    }

    @Override
    public AddOffsetsToTxnResponseData failure(short version, AddOffsetsToTxnRequestData request, Errors error) {
        return new AddOffsetsToTxnResponseData()
                .setErrorCode(TransactionAccess.forVersion(error, version).code());
    }
}
