package io.braid.cli.groups;

import io.braid.broker.group.consumer.Membership;
import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.MergedPages;
import io.braid.cli.connection.PageClient;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import io.braid.protocol.page.PartitionCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A catalog based on Braid's paged APIs. Holds at most one page per broker in memory. */
final class PagedGroupCatalog implements GroupCatalog {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NONE = GroupPartitionsResponse.NONE;

    private final PageClient pages;

    PagedGroupCatalog(ClientOptions options) {
        pages = new PageClient(options, TIMEOUT);
    }

    boolean isSupported() {
        return pages.supports(PageApis.GROUPS);
    }

    @Override
    public void list(String prefix, Collection<String> states, Collection<String> types, Consumer<Group> each) {
        List<Function<String, MergedPages.Page<Group>>> brokers = new ArrayList<>();
        for (int broker : pages.brokers()) {
            brokers.add(after -> {
                GroupsPageResponse page = pages.page(
                        broker,
                        PageApis.GROUPS,
                        new GroupsPageRequest(prefix, after, List.copyOf(states), List.copyOf(types)),
                        GroupsPageResponse.class);
                return new MergedPages.Page<>(page.groups(), page.next());
            });
        }
        MergedPages.forEach(brokers, Comparator.comparing(Group::id), each);
    }

    /** Sends requests to a group's coordinator, and follows the coordinator if it moves. */
    private final class CoordinatorClient {
        private final String id;
        private int coordinator;

        CoordinatorClient(String id) {
            this.id = id;
            this.coordinator = pages.coordinatorOf(id);
        }

        <T extends PageResponse> T request(short api, ApiMessage request, Class<T> type) {
            long endNs = System.nanoTime() + TIMEOUT.toNanos();
            while (true) {
                T page = pages.page(coordinator, api, request, type);
                if (page.error() != Errors.NOT_COORDINATOR || System.nanoTime() - endNs >= 0) {
                    page.error().maybeThrow();
                    return page;
                }
                coordinator = pages.coordinatorOf(id);
            }
        }

        GroupMembersResponse members(int from) {
            return request(PageApis.GROUP_MEMBERS, new GroupMembersRequest(id, from), GroupMembersResponse.class);
        }

        GroupPartitionsResponse partitions(PartitionCursor from, boolean sumsOnly) {
            return request(
                    PageApis.GROUP_PARTITIONS,
                    new GroupPartitionsRequest(id, from, sumsOnly),
                    GroupPartitionsResponse.class);
        }

        /** Returns the total lag of the group, fetching only the sums of the pages after the first. */
        long lag(GroupPartitionsResponse first) {
            long lag = first.lag();
            for (PartitionCursor next = first.next(); !next.isStart(); ) {
                GroupPartitionsResponse page = partitions(next, true);
                lag += page.lag();
                next = page.next();
            }
            return lag;
        }
    }

    @Override
    public void describe(String id, Visitor visitor) {
        CoordinatorClient group = new CoordinatorClient(id);
        GroupMembersResponse members = group.members(0);
        GroupPartitionsResponse partitions = group.partitions(PartitionCursor.START, false);
        GroupMembersResponse.Summary summary = members.group();
        visitor.onGroup(new Summary(
                id,
                summary.type(),
                summary.state(),
                summary.assignor(),
                group.coordinator,
                summary.members(),
                group.lag(partitions)));
        for (int visited = 0; !members.members().isEmpty(); members = group.members(visited)) {
            for (int i = 0; i < members.members().size(); i++) {
                visitor.onMember(members.members().get(i), members.partitionCount(i));
            }
            visited += members.members().size();
            if (visited >= members.group().members()) {
                break;
            }
        }
        visitPartitions(partitions, visitor);
        while (!partitions.next().isStart()) {
            partitions = group.partitions(partitions.next(), false);
            visitPartitions(partitions, visitor);
        }
        visitor.onEnd();
    }

    @Override
    public Membership membership(String id) {
        GroupMembersResponse.Summary group =
                new CoordinatorClient(id).members(0).group();
        return new Membership(group.type(), group.members());
    }

    private static void visitPartitions(GroupPartitionsResponse page, Visitor visitor) {
        for (GroupPartitionsResponse.Topic topic : page.topics()) {
            for (GroupPartitionsResponse.Partition one : topic.partitions()) {
                visitor.onPartition(new Partition(
                        new TopicPartition(topic.name(), one.number()),
                        known(one.committed()),
                        known(one.end()),
                        one.committed() == NONE || one.end() == NONE ? Optional.empty() : Optional.of(one.lag()),
                        one.member() == NONE
                                ? Optional.empty()
                                : Optional.of(page.members().get(one.member()))));
            }
        }
    }

    private static Optional<Long> known(long offset) {
        return offset == NONE ? Optional.empty() : Optional.of(offset);
    }

    @Override
    public void committed(String id, Consumer<Map<TopicPartition, Long>> some) {
        CoordinatorClient group = new CoordinatorClient(id);
        PartitionCursor next = PartitionCursor.START;
        do {
            GroupPartitionsResponse page = group.partitions(next, false);
            Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
            for (GroupPartitionsResponse.Topic topic : page.topics()) {
                topic.partitions().stream()
                        .filter(one -> one.committed() != NONE)
                        .forEach(one -> offsets.put(new TopicPartition(topic.name(), one.number()), one.committed()));
            }
            if (!offsets.isEmpty()) {
                some.accept(offsets);
            }
            next = page.next();
        } while (!next.isStart());
    }

    @Override
    public void close() {
        pages.close();
    }
}
