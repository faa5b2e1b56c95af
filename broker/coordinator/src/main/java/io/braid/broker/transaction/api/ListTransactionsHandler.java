package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.TransactionSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListTransactions: lists the transactional ids that this broker coordinates, filtered by state, producer,
 * duration and pattern.
 */
public record ListTransactionsHandler(TransactionCoordinator transactions, Authorizer authorizer, LongSupplier clockMs)
        implements RespondingHandler<ListTransactionsRequestData, ListTransactionsResponseData> {

    @Override
    public CompletableFuture<ListTransactionsResponseData> respond(
            Caller caller, short version, ListTransactionsRequestData request) {
        List<String> unknown = new ArrayList<>(request.stateFilters());
        unknown.removeIf(TransactionCoordinator::isState);
        ListTransactionsResponseData response = new ListTransactionsResponseData().setUnknownStateFilters(unknown);
        if (!unknown.isEmpty() && unknown.size() == request.stateFilters().size()) {
            return CompletableFuture.completedFuture(response);
        }
        TransactionFilter filter;
        try {
            filter = TransactionFilter.of(request, clockMs.getAsLong());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REGULAR_EXPRESSION));
        }
        return transactions.list().thenApply(all -> {
            for (TransactionSummary one : all) {
                if (filter.test(one)
                        && TransactionAccess.allows(
                                authorizer.quietly(), caller, AclOperation.DESCRIBE, one.transactionalId())) {
                    response.transactionStates().add(state(one));
                }
            }
            return response;
        });
    }

    static TransactionState state(TransactionSummary one) {
        return new TransactionState()
                .setTransactionalId(one.transactionalId())
                .setProducerId(one.producer().id())
                .setTransactionState(one.state());
    }

    @Override
    public ListTransactionsResponseData failure(short version, ListTransactionsRequestData request, Errors error) {
        return new ListTransactionsResponseData().setErrorCode(error.code());
    }
}
