package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.TransactionSummary;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListTransactionsPage, which is ListTransactions with pagination, ordered by id. */
record TransactionsPageHandler(TransactionCoordinator transactions, Authorizer authorizer, LongSupplier clockMs)
        implements RespondingHandler<ListPageRequest, ListPageResponse> {

    @Override
    public CompletableFuture<ListPageResponse> respond(Caller caller, short version, ListPageRequest request) {
        TransactionFilter filter;
        try {
            filter = TransactionFilter.of((ListTransactionsRequestData) request.request(), clockMs.getAsLong());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REGULAR_EXPRESSION));
        }
        // Filter out hidden ids before truncating the page, because the page's last id becomes the cursor.
        Predicate<TransactionSummary> visible = one ->
                TransactionAccess.allows(authorizer.quietly(), caller, AclOperation.DESCRIBE, one.transactionalId());
        return transactions
                .page(request.after(), visible.and(filter))
                .thenApply(page -> ListPageResponse.ofTransactions(
                        page.entries().stream()
                                .map(ListTransactionsHandler::state)
                                .toList(),
                        page.next(),
                        page.partial()));
    }

    @Override
    public ListPageResponse failure(short version, ListPageRequest request, Errors error) {
        return new ListPageResponse(PageApis.TRANSACTIONS, error);
    }
}
