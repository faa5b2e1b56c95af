package io.braid.broker.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.handler.TransactionalProducers;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles InitProducerId. An idempotent producer always gets a new id with epoch 0, even if it sends an earlier id.
 * Requests with a transactional id go to the coordinator.
 */
public record InitProducerIdHandler(Authorizer authorizer, ProducerIds ids, TransactionalProducers transactional)
        implements RespondingHandler<InitProducerIdRequestData, InitProducerIdResponseData> {
    private static final short FIRST_VERSION_WITH_FENCED = 4;

    @Override
    public CompletableFuture<InitProducerIdResponseData> respond(
            Caller caller, short version, InitProducerIdRequestData request) {
        Errors rejection = validate(caller, request);
        if (rejection != Errors.NONE) {
            return CompletableFuture.completedFuture(failure(version, request, rejection));
        }
        if (request.transactionalId() != null) {
            return transactional.init(caller, request);
        }
        return ids.next()
                .thenApply(id -> id.isPresent()
                        ? new InitProducerIdResponseData()
                                .setProducerId(id.getAsLong())
                                .setProducerEpoch((short) 0)
                        : failure(version, request, Errors.COORDINATOR_LOAD_IN_PROGRESS));
    }

    @Override
    public InitProducerIdResponseData failure(short version, InitProducerIdRequestData request, Errors error) {
        boolean knowsFenced = version >= FIRST_VERSION_WITH_FENCED;
        Errors reported = error == Errors.PRODUCER_FENCED && !knowsFenced ? Errors.INVALID_PRODUCER_EPOCH : error;
        return new InitProducerIdResponseData()
                .setErrorCode(reported.code())
                .setProducerId(RecordBatch.NO_PRODUCER_ID)
                .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }

    private Errors validate(Caller caller, InitProducerIdRequestData request) {
        String transactionalId = request.transactionalId();
        if (transactionalId != null) {
            if (!authorizer.allows(caller, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)) {
                return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            }
            if (request.enable2Pc()
                    && !authorizer.allows(
                            caller, AclOperation.TWO_PHASE_COMMIT, ResourceType.TRANSACTIONAL_ID, transactionalId)) {
                return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            }
            return transactionalId.isEmpty() || !hasConsistentIdAndEpoch(request)
                    ? Errors.INVALID_REQUEST
                    : Errors.NONE;
        }
        if (!authorizer.quietly().allowsOnCluster(caller, AclOperation.IDEMPOTENT_WRITE)
                && !authorizer.allowsOnSome(caller, AclOperation.WRITE, ResourceType.TOPIC)) {
            return Errors.CLUSTER_AUTHORIZATION_FAILED;
        }
        return hasConsistentIdAndEpoch(request) ? Errors.NONE : Errors.INVALID_REQUEST;
    }

    /** Returns whether the request has both a producer id and an epoch, or neither. */
    private static boolean hasConsistentIdAndEpoch(InitProducerIdRequestData request) {
        boolean hasId = request.producerId() != RecordBatch.NO_PRODUCER_ID;
        boolean hasEpoch = request.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
        return hasId == hasEpoch;
    }
}
