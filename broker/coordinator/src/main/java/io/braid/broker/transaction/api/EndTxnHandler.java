package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.coordinator.ProducerIdentity;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles EndTxn, which commits or aborts a transaction. From version 5, every transaction bumps the producer epoch and
 * the response carries the new one (KIP-890).
 */
public record EndTxnHandler(TransactionCoordinator transactions, Authorizer authorizer)
        implements RespondingHandler<EndTxnRequestData, EndTxnResponseData> {
    private static final int EPOCH_BUMP_VERSION = 5;

    /** Braid's 0.2.0 producer, which reports this version. It recovers from a timeout only after INVALID_TXN_STATE. */
    private static final ClientSoftware RELEASED_PRODUCER = new ClientSoftware("braid-client", "0.1.0");

    @Override
    public CompletableFuture<EndTxnResponseData> respondTo(RequestContext context, EndTxnRequestData request) {
        CompletableFuture<EndTxnResponseData> response = respond(Caller.of(context), context.apiVersion(), request);
        if (request.committed()
                && context.apiVersion() >= EPOCH_BUMP_VERSION
                && ClientSoftware.of(context.connection()).equals(RELEASED_PRODUCER)) {
            return response.exceptionallyCompose(failure -> Errors.forException(failure) == Errors.PRODUCER_FENCED
                    ? reportTimeout(request)
                    : CompletableFuture.failedFuture(failure));
        }
        return response;
    }

    /** Repeats the coordinator's abort. That succeeds after a timeout, and fails if another producer has the id. */
    private CompletableFuture<EndTxnResponseData> reportTimeout(EndTxnRequestData request) {
        return transactions
                .end(request.transactionalId(), producerOf(request), false, true)
                .thenCompose(aborted -> CompletableFuture.failedFuture(Errors.INVALID_TXN_STATE.exception()));
    }

    @Override
    public CompletableFuture<EndTxnResponseData> respond(Caller caller, short version, EndTxnRequestData request) {
        String id = request.transactionalId();
        if (!TransactionAccess.allows(authorizer, caller, AclOperation.WRITE, id)) {
            return CompletableFuture.completedFuture(
                    failure(version, request, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REQUEST));
        }
        return transactions
                .end(id, producerOf(request), request.committed(), version >= EPOCH_BUMP_VERSION)
                .thenApply(next ->
                        new EndTxnResponseData().setProducerId(next.id()).setProducerEpoch(next.epoch()));
    }

    private static ProducerIdentity producerOf(EndTxnRequestData request) {
        return new ProducerIdentity(request.producerId(), request.producerEpoch());
    }

    @Override
    public EndTxnResponseData failure(short version, EndTxnRequestData request, Errors error) {
        return new EndTxnResponseData()
                .setErrorCode(TransactionAccess.forVersion(error, version).code());
    }
}
