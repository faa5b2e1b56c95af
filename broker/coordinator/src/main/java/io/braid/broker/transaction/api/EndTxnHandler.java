package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.Producer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles EndTxn, which commits or aborts a transaction. From version 5, every transaction bumps the producer epoch and
 * the response carries the new one (KIP-890).
 */
public final class EndTxnHandler implements RespondingHandler<EndTxnRequestData, EndTxnResponseData> {
    private static final int PRODUCER_FENCED_VERSION = 2;
    private static final int EPOCH_BUMP_VERSION = 5;

    private final TransactionCoordinator transactions;
    private final Authorizer authorizer;

    public EndTxnHandler(TransactionCoordinator transactions, Authorizer authorizer) {
        this.transactions = transactions;
        this.authorizer = authorizer;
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
        Producer producer = new Producer(request.producerId(), request.producerEpoch());
        return transactions
                .end(id, producer, request.committed(), version >= EPOCH_BUMP_VERSION)
                .thenApply(next ->
                        new EndTxnResponseData().setProducerId(next.id()).setProducerEpoch(next.epoch()));
    }

    @Override
    public EndTxnResponseData failure(short version, EndTxnRequestData request, Errors error) {
        return new EndTxnResponseData()
                .setErrorCode(TransactionAccess.forVersion(error, version, PRODUCER_FENCED_VERSION)
                        .code());
    }
}
