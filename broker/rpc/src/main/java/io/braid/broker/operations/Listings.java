package io.braid.broker.operations;

import io.braid.broker.handler.PageCollector.Page;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiMessage;

/** Reads one page of a list. The cursor {@code after} is "" for the first page. */
public record Listings(RequestSender sender) {
    public CompletableFuture<Page<Group>> groups(GroupsPageRequest request) {
        return sender.page(request, GroupsPageResponse.class)
                .thenApply(page -> new Page<>(page.groups(), page.next(), page.partial()));
    }

    /**
     * Lists transactional ids.
     *
     * @param states empty for all states
     * @param minOpenMs -1 for any duration
     */
    public CompletableFuture<Page<TransactionState>> transactions(List<String> states, long minOpenMs, String after) {
        ApiMessage filter =
                new ListTransactionsRequestData().setStateFilters(states).setDurationFilter(minOpenMs);
        return page(
                PageApis.TRANSACTIONS, after, filter, all -> ((ListTransactionsResponseData) all).transactionStates());
    }

    public CompletableFuture<Page<EntryData>> quotas(String after) {
        ApiMessage filter = new DescribeClientQuotasRequestData();
        return page(PageApis.QUOTAS, after, filter, all -> ((DescribeClientQuotasResponseData) all).entries());
    }

    /** Reads a page of the Kafka list that a key of {@link PageApis} wraps. */
    public <T> CompletableFuture<Page<T>> page(
            short api, String after, ApiMessage filter, Function<ApiMessage, List<T>> entries) {
        return sender.page(new ListPageRequest(api, after, filter), ListPageResponse.class)
                .thenApply(page -> new Page<>(entries.apply(page.response()), page.next(), page.partial()));
    }
}
