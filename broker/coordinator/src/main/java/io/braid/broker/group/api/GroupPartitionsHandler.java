package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.page.GroupWindow;
import io.braid.broker.group.page.GroupWindow.Row;
import io.braid.broker.group.page.PartitionEnds;
import io.braid.broker.group.service.GroupService;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.peer.PartitionEnd;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import io.braid.protocol.page.GroupPartitionsResponse.Topic;
import io.braid.protocol.page.PartitionCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeGroupPartitions: returns a page of a group's committed offsets and lag. High watermarks come from the
 * partition leaders and are unknown if a leader does not respond. Omits topics that the caller may not describe.
 */
public record GroupPartitionsHandler(
        GroupService groups, MetadataSource metadata, Authorizer authorizer, Executor background)
        implements RespondingHandler<GroupPartitionsRequest, GroupPartitionsResponse> {
    private static final int MAX_PARTITIONS = 10_000;
    private static final int MAX_SUMMED = 50_000;
    private static final int NONE = GroupPartitionsResponse.NONE;

    @Override
    public CompletableFuture<GroupPartitionsResponse> respond(
            Caller caller, short version, GroupPartitionsRequest request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, request.group())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        int max = request.sumsOnly() ? MAX_SUMMED : MAX_PARTITIONS;
        Predicate<String> visible = GroupAccess.topics(authorizer.quietly(), caller, AclOperation.DESCRIBE);
        return groups.coordinator()
                .describePartitions(request.group(), request.from(), max, visible)
                .thenComposeAsync(
                        page -> request.sumsOnly() ? sum(request, page) : list(request, page, visible), background);
    }

    @Override
    public GroupPartitionsResponse failure(short version, GroupPartitionsRequest request, Errors error) {
        return new GroupPartitionsResponse(error);
    }

    /** Returns the swept lag of a topic that starts in this page and is wider than any page, so it is the page's last. */
    private Optional<Long> sweptLag(GroupPartitionsRequest request, GroupPartitionsPage page) {
        return page.topics().stream()
                .map(Committed::topic)
                .filter(topic ->
                        topic.partitionCount() > MAX_SUMMED && request.from().firstPartitionOf(topic.name()) == 0)
                .findFirst()
                .flatMap(topic -> groups.lagSweeper().lag(request.group(), topic.id()));
    }

    private CompletableFuture<GroupPartitionsResponse> sum(GroupPartitionsRequest request, GroupPartitionsPage page) {
        Optional<Long> swept = request.acceptsRecent() ? sweptLag(request, page) : Optional.empty();
        List<Committed> topics = page.topics().subList(0, page.topics().size() - (swept.isPresent() ? 1 : 0));
        PartitionCursor next =
                swept.isPresent() ? PartitionCursor.after(page.end().topic()) : page.end();
        PartitionEnds wanted = new PartitionEnds(metadata.image());
        int[] firstEnds = topics.stream().mapToInt(wanted::addAll).toArray();
        return wanted.fetch(groups.highWatermarks())
                .thenApplyAsync(
                        ends -> {
                            long lag = IntStream.range(0, topics.size())
                                    .mapToLong(topic -> topics.get(topic).knownLag(i -> ends[firstEnds[topic] + i]))
                                    .sum();
                            return GroupPartitionsResponse.ofSum(
                                    lag + swept.orElse(0L),
                                    Arrays.stream(ends).anyMatch(end -> end.highWatermark() == NONE),
                                    next);
                        },
                        background);
    }

    private CompletableFuture<GroupPartitionsResponse> list(
            GroupPartitionsRequest request, GroupPartitionsPage page, Predicate<String> visible) {
        ClusterImage image = metadata.image();
        GroupWindow window = GroupWindow.of(page, request.from(), MAX_PARTITIONS, image, visible);
        PartitionEnds wanted = new PartitionEnds(image);
        window.rows().forEach(row -> wanted.add(row.topic(), row.partition(), row.committed()));
        return wanted.fetch(groups.highWatermarks()).thenApplyAsync(ends -> response(page, window, ends), background);
    }

    private static GroupPartitionsResponse response(GroupPartitionsPage page, GroupWindow window, PartitionEnd[] ends) {
        List<Topic> topics = new ArrayList<>();
        List<GroupMember> members = new ArrayList<>();
        Map<Integer, Integer> indexes = new HashMap<>();
        List<Partition> partitions = new ArrayList<>();
        long lag = 0;
        List<Row> rows = window.rows();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            int member = row.member() == NONE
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
            partitions.add(partition);
            if (i + 1 == rows.size() || !rows.get(i + 1).topic().equals(row.topic())) {
                topics.add(new Topic(row.topic().name(), partitions));
                partitions.clear();
            }
        }
        return new GroupPartitionsResponse(topics, members, lag, window.next());
    }
}
