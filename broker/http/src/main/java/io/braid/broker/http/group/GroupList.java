package io.braid.broker.http.group;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.operations.GroupLag;
import io.braid.broker.operations.GroupOperations;
import io.braid.broker.operations.GroupPartition;
import io.braid.broker.operations.Listings;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PartitionCursor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.GroupType;

/** Lists groups in id order: all of them, or the consumers of one topic. Stateless. */
final class GroupList {
    /** A group with the figures that its coordinator returned. */
    private record Row(Group group, Optional<Integer> members, Optional<GroupLag> lag, Fields gaps) {}

    private GroupList() {}

    /** A substring search covers one page of the coordinators, and reports how many groups that is. */
    static CompletableFuture<Response> page(Cluster cluster, Call call) {
        Paging paging = Paging.of(call.query());
        boolean recent = call.query().flag("recent");
        boolean withLag = call.query().flag("lag");
        boolean withGaps = call.query().flag("gaps");
        Client client = call.client();
        GroupsPageRequest request =
                new GroupsPageRequest(call.query().text("prefix", ""), paging.after(), List.of(), List.of());
        return groups(cluster, client, request)
                .thenCompose(all -> all.filter(group -> paging.matches(group.id()))
                        .limit(paging.limit(), Group::id)
                        .lookUp(
                                client.runtime(),
                                Group::id,
                                group -> (withLag && GroupType.parse(group.type()) != GroupType.SHARE
                                                ? GroupView.lagSum(client, group.id(), recent)
                                                        .total()
                                                        .handle((lag, failure) -> Optional.ofNullable(lag))
                                                : CompletableFuture.completedFuture(Optional.<GroupLag>empty()))
                                        .thenCompose(lag -> row(
                                                client,
                                                group,
                                                lag,
                                                withGaps && lag.isPresent()
                                                        ? gaps(cluster, client, group, "")
                                                        : noGaps())))
                        .thenApply(page -> page.toResponse(
                                "groups",
                                GroupList::fields,
                                all.scanned(paging, Group::id, page.next()).withAll(client.unresponsiveBrokers()))));
    }

    /** Lists the groups that have committed offsets or assigned partitions in a topic, with their lag in it. */
    static CompletableFuture<Response> ofTopic(Cluster cluster, Call call) {
        String topic = cluster.topic(call).name();
        boolean recent = call.query().flag("recent");
        boolean withGaps = call.query().flag("gaps");
        Paging paging = Paging.of(call.query());
        Client client = call.client();
        return groups(cluster, client, GroupsPageRequest.consuming(topic, paging.after()))
                .thenCompose(all -> all.limit(paging.limit(), Group::id)
                        .lookUp(
                                client.runtime(),
                                Group::id,
                                group -> GroupView.lagSum(client, group.id(), recent)
                                        .inTopic(topic)
                                        .thenCompose(lag -> lag.isPresent()
                                                ? row(
                                                        client,
                                                        group,
                                                        lag,
                                                        withGaps ? gaps(cluster, client, group, topic) : noGaps())
                                                : CompletableFuture.completedFuture(Optional.<Row>empty()))))
                .thenApply(page -> page.toResponse("groups", GroupList::fields, client.unresponsiveBrokers()));
    }

    private static CompletableFuture<ListPage<Group>> groups(
            Cluster cluster, Client client, GroupsPageRequest request) {
        return new Listings(client.coordinators(cluster.image()))
                .groups(request)
                .thenApply(ListPage::of);
    }

    /**
     * Examines the first page of a group's partitions.
     *
     * @param topic empty for all topics
     */
    private static CompletableFuture<Fields> gaps(Cluster cluster, Client client, Group group, String topic) {
        if (GroupType.parse(group.type()) == GroupType.SHARE) {
            return noGaps();
        }
        Predicate<String> selected = name -> topic.isEmpty() || topic.equals(name);
        return new GroupOperations(client, group.id())
                .partitions(topic.isEmpty() ? PartitionCursor.START : new PartitionCursor(topic, 0))
                .thenCompose(page -> LagGaps.find(
                        client,
                        cluster.image(),
                        GroupPartition.of(page).stream()
                                .filter(row -> selected.test(row.name().topic()))
                                .toList(),
                        page.next().isStart() || !selected.test(page.next().topic())))
                .thenApply(LagGaps::fields)
                .exceptionally(failure -> new Fields());
    }

    private static CompletableFuture<Fields> noGaps() {
        return CompletableFuture.completedFuture(new Fields());
    }

    /** Adds the member count, unless the coordinator is unavailable or the caller may only list the group. */
    private static CompletableFuture<Optional<Row>> row(
            Client client, Group group, Optional<GroupLag> lag, CompletableFuture<Fields> gaps) {
        return new GroupOperations(client, group.id())
                .find()
                .exceptionally(failure -> Optional.empty())
                .thenCombine(
                        gaps,
                        (found, fields) -> Optional.of(
                                new Row(group, found.map(GroupMembersResponse.Summary::members), lag, fields)));
    }

    private static Fields fields(Row row) {
        return Fields.of("id", row.group().id())
                .with("type", row.group().type())
                .with("state", row.group().state())
                .with("members", row.members())
                .withAll(row.lag().map(GroupView::lagFields).orElseGet(Fields::new))
                .withAll(row.gaps());
    }
}
