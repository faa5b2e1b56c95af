package io.braid.cli.groups;

import static io.braid.cli.connection.KafkaFutures.await;

import io.braid.broker.group.consumer.Membership;
import io.braid.broker.operations.GroupLag;
import io.braid.broker.operations.GroupOperations;
import io.braid.broker.operations.GroupPartition;
import io.braid.broker.operations.LagSum;
import io.braid.broker.operations.RequestSender;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.PageClient;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import io.braid.protocol.page.PartitionCursor;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A catalog based on Braid's paged APIs. Holds at most one page per broker in memory. */
final class PagedGroupCatalog implements GroupCatalog {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PageClient pages;

    PagedGroupCatalog(ClientOptions options) {
        pages = new PageClient(options, TIMEOUT);
    }

    boolean isSupported() {
        return pages.supports(PageApis.GROUPS);
    }

    @Override
    public void list(String prefix, Collection<String> states, Collection<String> types, Consumer<Group> each) {
        pages.merge(
                (broker, after) ->
                        broker.groups(new GroupsPageRequest(prefix, after, List.copyOf(states), List.copyOf(types))),
                Comparator.comparing(Group::id),
                each);
    }

    /** Sends requests to a group's coordinator, and follows the coordinator if it moves. */
    private final class CoordinatorSender implements RequestSender {
        private final String group;
        private volatile CompletableFuture<BrokerNode> coordinator;

        CoordinatorSender(String group) {
            this.group = group;
            this.coordinator = pages.coordinatorOf(group);
        }

        @Override
        public CompletableFuture<ApiMessage> exchange(ApiMessage request, int version) {
            return attempt(request, version, System.nanoTime() + TIMEOUT.toNanos());
        }

        private CompletableFuture<ApiMessage> attempt(ApiMessage request, int version, long endNs) {
            return coordinator
                    .thenCompose(node -> pages.broker(node.id()).request(request, version, PageResponse.class))
                    .thenCompose(page -> {
                        if (page.error() != Errors.NOT_COORDINATOR || System.nanoTime() - endNs >= 0) {
                            return CompletableFuture.completedFuture(page);
                        }
                        coordinator = pages.coordinatorOf(group);
                        return attempt(request, version, endNs);
                    });
        }
    }

    @Override
    public boolean describe(String id, Visitor visitor) {
        CoordinatorSender sender = new CoordinatorSender(id);
        GroupOperations group = new GroupOperations(sender, id);
        GroupMembersResponse members = await(group.members(0));
        GroupPartitionsResponse first = await(group.partitions(PartitionCursor.START));
        LagSum sum = new LagSum(group, false, () -> false);
        GroupLag lag =
                first.next().isStart() ? GroupLag.of(first) : GroupLag.of(first).plus(await(sum.total(first.next())));
        int coordinator = await(sender.coordinator).id();
        GroupMembersResponse.Summary summary = members.group();
        visitor.onGroup(new Summary(
                id,
                summary.type(),
                summary.state(),
                summary.assignor(),
                coordinator,
                summary.members(),
                lag.records()));
        for (int visited = 0; !members.members().isEmpty(); members = await(group.members(visited))) {
            for (int i = 0; i < members.members().size(); i++) {
                visitor.onMember(members.members().get(i), members.partitionCount(i));
            }
            visited += members.members().size();
            if (visited >= members.group().members()) {
                break;
            }
        }
        forEachPage(group, first, page -> page.forEach(visitor::onPartition));
        visitor.onEnd();
        return lag.complete();
    }

    @Override
    public Membership membership(String id) {
        GroupMembersResponse.Summary group = await(new GroupOperations(new CoordinatorSender(id), id).members(0))
                .group();
        return new Membership(group.type(), group.members());
    }

    @Override
    public void committed(String id, Consumer<Map<TopicPartition, Long>> some) {
        GroupOperations group = new GroupOperations(new CoordinatorSender(id), id);
        forEachPage(group, await(group.partitions(PartitionCursor.START)), page -> {
            Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
            page.forEach(one -> one.committed().ifPresent(offset -> offsets.put(one.name(), offset)));
            if (!offsets.isEmpty()) {
                some.accept(offsets);
            }
        });
    }

    private static void forEachPage(
            GroupOperations group, GroupPartitionsResponse first, Consumer<List<GroupPartition>> each) {
        GroupPartitionsResponse page = first;
        each.accept(GroupPartition.of(page));
        while (!page.next().isStart()) {
            page = await(group.partitions(page.next()));
            each.accept(GroupPartition.of(page));
        }
    }

    @Override
    public void close() {
        pages.close();
    }
}
