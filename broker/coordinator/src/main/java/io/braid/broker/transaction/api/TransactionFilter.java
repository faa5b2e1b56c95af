package io.braid.broker.transaction.api;

import io.braid.broker.pattern.ClientPattern;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.TransactionSummary;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;

/** The filters of a ListTransactions request. Immutable as long as the request is not modified. */
record TransactionFilter(ListTransactionsRequestData request, ClientPattern pattern, long nowMs)
        implements Predicate<TransactionSummary> {

    /** @throws IllegalArgumentException if the pattern is invalid or exceeds a limit */
    static TransactionFilter of(ListTransactionsRequestData request, long nowMs) {
        String text = request.transactionalIdPattern();
        return new TransactionFilter(
                request, text == null || text.isEmpty() ? null : ClientPattern.compile(text), nowMs);
    }

    @Override
    public boolean test(TransactionSummary one) {
        return (request.stateFilters().isEmpty() || request.stateFilters().contains(one.state()))
                && (request.producerIdFilters().isEmpty()
                        || request.producerIdFilters().contains(one.producer().id()))
                && (request.durationFilter() < 0 || nowMs - one.startedMs() > request.durationFilter())
                && (pattern == null || pattern.matches(one.transactionalId()));
    }
}
