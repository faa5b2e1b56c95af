package io.braid.broker.gateway;

import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageResponse;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Merges one page from each broker into a cluster-wide page. Stateless. */
public final class PageMerger {
    /** The maximum number of entries in a merged page, the same as in a single broker's page. */
    static final int MAX_PAGE_SIZE = 10_000;

    /** @param next the cursor for the next page, or "" if this is the last */
    private record Page<T>(List<T> entries, String next) {}

    private PageMerger() {}

    /** Merges the pages of groups or transactions of some brokers, or returns the first error. There must be at least one page. */
    public static ApiMessage merge(Collection<ApiMessage> pages, boolean partial) {
        for (ApiMessage page : pages) {
            if (((PageResponse) page).error() != Errors.NONE) {
                return page;
            }
        }
        return pages.iterator().next() instanceof GroupsPageResponse
                ? groups(pages.stream().map(GroupsPageResponse.class::cast).toList(), partial)
                : transactions(pages.stream().map(ListPageResponse.class::cast).toList(), partial);
    }

    static GroupsPageResponse groups(List<GroupsPageResponse> responses) {
        return groups(responses, false);
    }

    private static GroupsPageResponse groups(List<GroupsPageResponse> responses, boolean partial) {
        Page<Group> page = join(
                responses.stream()
                        .map(response -> new Page<>(response.groups(), response.next()))
                        .toList(),
                Group::id);
        return new GroupsPageResponse(page.entries(), page.next())
                .withPartial(partial || responses.stream().anyMatch(GroupsPageResponse::partial));
    }

    static ListPageResponse transactions(List<ListPageResponse> responses) {
        return transactions(responses, false);
    }

    private static ListPageResponse transactions(List<ListPageResponse> responses, boolean partial) {
        Page<TransactionState> page = join(
                responses.stream()
                        .map(response -> new Page<>(
                                ((ListTransactionsResponseData) response.response()).transactionStates(),
                                response.next()))
                        .toList(),
                TransactionState::transactionalId);
        return ListPageResponse.ofTransactions(
                page.entries(), page.next(), partial || responses.stream().anyMatch(ListPageResponse::partial));
    }

    /**
     * Merges pages that are sorted by id.
     *
     * <p>The result ends at the lowest cursor, because that broker may have further entries before the other cursors.
     */
    private static <T> Page<T> join(List<Page<T>> pages, Function<T, String> id) {
        TreeMap<String, T> entries = new TreeMap<>(); // two brokers may report an entry that has just moved
        pages.forEach(page -> page.entries().forEach(entry -> entries.put(id.apply(entry), entry)));
        Optional<String> end =
                pages.stream().map(Page::next).filter(next -> !next.isEmpty()).min(Comparator.naturalOrder());
        List<T> known = List.copyOf(
                end.map(last -> entries.headMap(last, true)).orElse(entries).values());
        return known.size() <= MAX_PAGE_SIZE
                ? new Page<>(known, end.orElse(""))
                : new Page<>(known.subList(0, MAX_PAGE_SIZE), id.apply(known.get(MAX_PAGE_SIZE - 1)));
    }

    /** Merges topic sums. Every broker counts the same topics, but reports storage only for partitions it leads. */
    static TopicSumsResponse sums(List<TopicSumsResponse> responses) {
        PartitionCursor next = responses.get(0).next();
        if (!responses.stream().allMatch(response -> response.next().equals(next))) {
            // Some brokers do not know a new topic yet, so the client must retry.
            return new TopicSumsResponse(Errors.COORDINATOR_NOT_AVAILABLE);
        }
        TreeMap<String, TopicSum> sums = new TreeMap<>();
        responses.get(0).sums().forEach(sum -> sums.put(sum.prefix(), sum));
        for (TopicSumsResponse response : responses.subList(1, responses.size())) {
            for (TopicSum sum : response.sums()) {
                TopicSum stored = new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written());
                sums.merge(sum.prefix(), stored, TopicSum::plus);
            }
        }
        return new TopicSumsResponse(List.copyOf(sums.values()), next);
    }
}
