package io.braid.broker.http.group;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Paging;
import io.braid.broker.operations.GroupLag;
import io.braid.broker.operations.GroupOperations;
import io.braid.broker.operations.GroupPartition;
import io.braid.broker.operations.LagSum;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.LagSeries;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Describes one group: its members, and its lag in records and in time. Used by one thread at a time. */
final class GroupView {
    private static final int LAG_SECONDS = 20;

    private final Cluster cluster;
    private final Client client;
    private final String group;
    private final Paging paging;
    private final PartitionCursor from;

    private GroupView(Cluster cluster, Call call) {
        this.cluster = cluster;
        this.client = call.client();
        this.group = call.path("group");
        this.paging = Paging.of(call.query());
        this.from = parseCursor(paging);
    }

    static CompletableFuture<Response> of(Cluster cluster, Call call) {
        boolean recent = call.query().flag("recent");
        GroupView view = new GroupView(cluster, call);
        return view.client
                .request(new GroupMembersRequest(view.group, 0), PageApis.VERSION, GroupMembersResponse.class)
                .thenCompose(members -> {
                    HttpError.check(
                            members.error().code(),
                            "group " + view.group + ": " + members.error().message());
                    return view.page()
                            .thenCompose(page -> lagSum(view.client, view.group, recent)
                                    .total()
                                    .thenCompose(lag -> view.respond(members, page, lag)));
                });
    }

    /** Parses a page cursor of the form {@code topic:partition}. */
    private static PartitionCursor parseCursor(Paging paging) {
        String after = paging.after();
        if (after.isEmpty()) {
            return PartitionCursor.START;
        }
        int colon = after.lastIndexOf(':');
        if (colon < 1 || !after.substring(colon + 1).matches("[0-9]{1,9}")) {
            throw paging.invalidCursor();
        }
        return new PartitionCursor(after.substring(0, colon), Integer.parseInt(after.substring(colon + 1)) + 1);
    }

    private CompletableFuture<GroupPartitionsResponse> page() {
        return new GroupOperations(client, group).partitions(from);
    }

    /** Limits the time of a sum. A caller that accepts recent measurements polls, and gets less time. */
    static LagSum lagSum(Client client, String group, boolean recent) {
        long endNs = client.runtime().nowNs()
                + TimeUnit.SECONDS.toNanos(recent ? HttpLimits.MAX_LOOKUP_SECONDS : LAG_SECONDS);
        return new LagSum(
                new GroupOperations(client, group),
                recent,
                () -> client.runtime().nowNs() - endNs >= 0);
    }

    static Fields lagFields(GroupLag lag) {
        return Fields.of("lag", lag.records()).withIf(!lag.complete(), "lagIsPartial", true);
    }

    private CompletableFuture<Response> respond(
            GroupMembersResponse members, GroupPartitionsResponse page, GroupLag lag) {
        List<GroupPartition> rows = GroupPartition.of(page);
        List<GroupPartition> shown = rows.subList(0, Math.min(rows.size(), paging.limit()));
        boolean more = shown.size() < rows.size() || !page.next().isStart();
        Optional<String> next = more && !shown.isEmpty()
                ? Optional.of(shown.get(shown.size() - 1).name()).map(last -> last.topic() + ":" + last.partition())
                : Optional.empty();
        CompletableFuture<GroupPartitionsResponse> firstPage = from.isStart()
                ? CompletableFuture.completedFuture(page)
                : new GroupOperations(client, group).partitions(PartitionCursor.START);
        return firstPage.thenCompose(first -> {
            Collection<GroupPartition> measured = inOrderOfInterest(shown, GroupPartition.of(first));
            boolean all = first.next().isStart();
            return TimeLags.measure(client, cluster.image(), measured, all || (lag.complete() && lag.records() == 0))
                    .thenCombine(
                            LagGaps.find(client, cluster.image(), measured, all),
                            (times, gaps) -> Response.json(
                                    fields(members, shown, lag, times, gaps).with("next", next)));
        });
    }

    /** Returns the partitions of this response first, and then the group's others, by descending lag. */
    private static Collection<GroupPartition> inOrderOfInterest(
            List<GroupPartition> shown, List<GroupPartition> others) {
        Comparator<GroupPartition> order =
                Comparator.comparingLong(row -> -row.lag().orElse(0L));
        Map<TopicPartition, GroupPartition> rows = new LinkedHashMap<>();
        Stream.concat(shown.stream().sorted(order), others.stream().sorted(order))
                .forEachOrdered(row -> rows.putIfAbsent(row.name(), row));
        return rows.values();
    }

    private Fields fields(
            GroupMembersResponse members, List<GroupPartition> rows, GroupLag lag, TimeLags times, LagGaps gaps) {
        Stream<Fields> memberRows = IntStream.range(0, members.members().size()).mapToObj(i -> {
            GroupMember member = members.members().get(i);
            return Fields.of("id", member.id())
                    .withNonEmpty("instance", member.instance())
                    .with("clientId", member.client())
                    .with("host", member.host())
                    .with("partitions", members.partitionCount(i).orElse(0));
        });
        return Fields.of("id", group)
                .with("type", members.group().type())
                .with("state", members.group().state())
                .with("assignor", members.group().assignor())
                .with("coordinator", coordinator())
                .with("memberCount", members.group().members())
                .with("members", memberRows)
                .withAll(lagFields(lag))
                .withAll(gaps.fields())
                .withAll(times.maximum())
                .with("history", history(members.lags()))
                .with("partitions", rows.stream().map(row -> fields(row, times.of(row.name()), gaps.missed(row))));
    }

    /** Returns the id of the group's coordinator, or -1 if it has none. */
    private int coordinator() {
        ClusterImage image = cluster.image();
        return image.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                .map(topic -> image.shardOf(topic, CoordinatorTopic.partitionOf(group, topic))
                        .leader())
                .orElse(-1);
    }

    /** Returns the lag history, with null for unknown samples. */
    private static Fields history(LagSeries lags) {
        return Fields.of("from", lags.fromMs())
                .with("stepMs", lags.stepMs())
                .with("lag", lags.lags().stream().map(lag -> lag == LagSeries.UNKNOWN ? null : lag));
    }

    private static Fields fields(GroupPartition row, long lagMs, long missed) {
        return Fields.of("topic", row.name().topic())
                .with("partition", row.name().partition())
                .with("committed", row.committed())
                .with("end", row.end())
                .with("lag", row.lag())
                .withIf(missed > 0, "missed", missed)
                .withKnown("lagMs", lagMs)
                .with("member", row.member().map(GroupMember::id));
    }
}
