package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.GroupPartitionsPage;
import io.braid.broker.group.GroupWindow;
import io.braid.broker.group.GroupWindow.Row;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import io.braid.protocol.page.GroupPartitionsResponse.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeGroupPartitions: returns a page of a group's committed offsets and lag. High watermarks come from the
 * partition leaders and are unknown if a leader does not respond. Omits topics that the caller may not describe.
 */
public final class GroupPartitionsHandler
        implements RespondingHandler<GroupPartitionsRequest, GroupPartitionsResponse> {
    private static final int MAX_PARTITIONS = 10_000;
    private static final int MAX_SUMMED = 50_000;
    private static final int NONE = GroupPartitionsResponse.NONE;

    private final GroupCoordinator groups;
    private final MetadataSource metadata;
    private final Authorizer authorizer;
    private final HighWatermarks leaders;
    private final Executor background;

    public GroupPartitionsHandler(
            GroupCoordinator groups,
            MetadataSource metadata,
            Authorizer authorizer,
            HighWatermarks leaders,
            Executor background) {
        this.groups = groups;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.leaders = leaders;
        this.background = background;
    }

    @Override
    public CompletableFuture<GroupPartitionsResponse> respond(
            Caller caller, short version, GroupPartitionsRequest request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, request.group())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        int max = request.sumsOnly() ? MAX_SUMMED : MAX_PARTITIONS;
        Predicate<String> visible = GroupAccess.topics(authorizer.quietly(), caller, AclOperation.DESCRIBE);
        return groups.describePartitions(request.group(), request.from(), max, visible)
                .thenComposeAsync(
                        page -> {
                            ClusterImage image = metadata.image();
                            GroupWindow window = GroupWindow.of(page, request.from(), max, image, visible);
                            return ends(window.rows(), image)
                                    .thenApplyAsync(
                                            ends -> response(request.sumsOnly(), page, window, ends), background);
                        },
                        background);
    }

    @Override
    public GroupPartitionsResponse failure(short version, GroupPartitionsRequest request, Errors error) {
        return new GroupPartitionsResponse(error);
    }

    /** Fetches the high watermark of each partition of the page from its leader. */
    private CompletableFuture<PartitionEnd[]> ends(List<Row> rows, ClusterImage image) {
        Map<Integer, List<Integer>> byLeader = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            int leader =
                    image.shardOf(rows.get(i).topic(), rows.get(i).partition()).leader();
            if (leader != ShardImage.NO_LEADER) {
                byLeader.computeIfAbsent(leader, id -> new ArrayList<>()).add(i);
            }
        }
        PartitionEnd[] ends = new PartitionEnd[rows.size()];
        Arrays.fill(ends, PartitionEnd.UNKNOWN);
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        byLeader.forEach((leader, requested) -> responses.add(leaders.fetch(
                        leader,
                        requested.stream()
                                .map(rows::get)
                                .map(row -> HighWatermarksRequest.Partition.forLag(
                                        row.topic(), row.partition(), row.committed()))
                                .toList())
                .handle((found, failure) -> {
                    for (int i = 0; failure == null && i < requested.size(); i++) {
                        ends[requested.get(i)] = found.get(i);
                    }
                    return null;
                })));
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> ends);
    }

    private static GroupPartitionsResponse response(
            boolean sumsOnly, GroupPartitionsPage page, GroupWindow window, PartitionEnd[] ends) {
        List<Topic> topics = new ArrayList<>();
        List<GroupMember> members = new ArrayList<>();
        Map<Integer, Integer> indexes = new HashMap<>();
        List<Partition> partitions = new ArrayList<>();
        long lag = 0;
        List<Row> rows = window.rows();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            int member = row.member() == NONE || sumsOnly
                    ? NONE
                    : indexes.computeIfAbsent(row.member(), of -> {
                        members.add(page.assignments().get(of).member());
                        return members.size() - 1;
                    });
            Partition partition = new Partition(
                    row.partition(),
                    row.committed(),
                    ends[i].highWatermark(),
                    member,
                    row.committed() == NONE ? 0 : ends[i].lag(row.committed()));
            lag += partition.lag();
            if (!sumsOnly) {
                partitions.add(partition);
                if (i + 1 == rows.size() || !rows.get(i + 1).topic().equals(row.topic())) {
                    topics.add(new Topic(row.topic().name(), partitions));
                    partitions.clear();
                }
            }
        }
        return new GroupPartitionsResponse(topics, members, lag, window.next());
    }
}
