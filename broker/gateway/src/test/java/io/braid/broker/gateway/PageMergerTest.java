package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PageMergerTest {
    private static final int PAGE = 4;

    /** Returns one broker's page, whose cursor may be an id that does not exist. */
    private static GroupsPageResponse page(NavigableSet<String> ids, String after) {
        List<Group> groups = ids.tailSet(after, false).stream()
                .limit(PAGE)
                .map(id -> new Group(id, "classic", "Empty", ""))
                .toList();
        String last = groups.isEmpty() ? after : groups.get(groups.size() - 1).id();
        return new GroupsPageResponse(groups, ids.tailSet(last, false).isEmpty() ? "" : last);
    }

    @Test
    void mergedPagesListEachGroupOnceInOrder() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<TreeSet<String>> brokers = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
            TreeSet<String> all = new TreeSet<>();
            for (int i = random.nextInt(40); i > 0; i--) {
                String id = "g" + random.nextInt(100);
                all.add(id);
                brokers.get(random.nextInt(3)).add(id); // two brokers may report the same id
            }
            List<String> targets = new ArrayList<>();
            String after = "";
            do {
                String from = after;
                GroupsPageResponse joined = PageMerger.groups(
                        brokers.stream().map(ids -> page(ids, from)).toList());
                joined.groups().forEach(group -> targets.add(group.id()));
                after = joined.next();
            } while (!after.isEmpty());
            assertThat(targets).as("seed " + seed).containsExactlyElementsOf(all);
        }
    }

    @Test
    void pageSizeIsIndependentOfBrokerCount() {
        List<GroupsPageResponse> responses = IntStream.range(0, 3)
                .mapToObj(broker -> new GroupsPageResponse(
                        IntStream.range(0, PageMerger.MAX_PAGE_SIZE / 2)
                                .mapToObj(i -> new Group(
                                        String.format(Locale.ROOT, "%05d.%d", i, broker), "classic", "Empty", ""))
                                .toList(),
                        ""))
                .toList();
        GroupsPageResponse joined = PageMerger.groups(responses);
        assertThat(joined.groups()).hasSize(PageMerger.MAX_PAGE_SIZE);
        assertThat(joined.next()).isEqualTo("03333.0");
    }

    @Test
    void transactionsOfAllCoordinatorsAreMerged() {
        ListPageResponse joined =
                PageMerger.transactions(List.of(transactions("", "b", "d"), transactions("c", "a", "c")));
        assertThat(((ListTransactionsResponseData) joined.response()).transactionStates())
                .extracting(TransactionState::transactionalId)
                .containsExactly("a", "b", "c");
        assertThat(joined.next()).isEqualTo("c");
    }

    private static ListPageResponse transactions(String next, String... ids) {
        ListTransactionsResponseData response = new ListTransactionsResponseData();
        for (String id : ids) {
            response.transactionStates().add(new TransactionState().setTransactionalId(id));
        }
        return new ListPageResponse(PageApis.TRANSACTIONS, response, next);
    }

    @Test
    void topicsAreCountedOnceAndStorageIsSummed() {
        PartitionCursor next = new PartitionCursor("c", 5);
        TopicSumsResponse joined = PageMerger.sums(List.of(
                new TopicSumsResponse(
                        List.of(new TopicSum("a", 2, 6, 10, 100, 11), new TopicSum("b", 1, 3, 0, 0, 0)), next),
                new TopicSumsResponse(
                        List.of(new TopicSum("a", 2, 6, 20, 200, 22), new TopicSum("b", 1, 3, 5, 50, 5)), next)));
        assertThat(joined.sums())
                .containsExactly(new TopicSum("a", 2, 6, 30, 300, 33), new TopicSum("b", 1, 3, 5, 50, 5));
        assertThat(joined.next()).isEqualTo(next);
    }

    @Test
    void differentTopicRangesCauseRetriableError() {
        TopicSumsResponse joined = PageMerger.sums(List.of(
                new TopicSumsResponse(List.of(), new PartitionCursor("c", 5)),
                new TopicSumsResponse(List.of(), PartitionCursor.START)));
        assertThat(joined.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }
}
