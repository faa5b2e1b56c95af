package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupOffsets;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.OverflowView;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/** Reads one group's committed offsets, starting at a cursor, and its members' assignments. */
public final class DescribeGroupPartitions extends GroupCall<PartitionCursor, GroupPartitionsPage> {
    private final int max;
    private final Predicate<String> visible;

    /**
     * @param max the number of partitions to scan, including those without an offset
     * @param visible selects the topics to include; other topics affect neither the size of the page nor where it
     *     ends
     */
    public DescribeGroupPartitions(
            String groupId,
            PartitionCursor from,
            int max,
            Predicate<String> visible,
            Reply<GroupPartitionsPage> reply) {
        super(groupId, from, reply);
        this.max = max;
        this.visible = visible;
    }

    @Override
    public void decide(DecisionContext context) {
        if (!context.exists(groupId())) {
            context.fail(reply(), Errors.GROUP_ID_NOT_FOUND);
            return;
        }
        List<MemberAssignment> assignments = context.group(groupId())
                .map(group -> group.memberAssignments(0, Integer.MAX_VALUE))
                .orElse(List.of());
        List<Committed> topics = new ArrayList<>();
        OffsetReads reads = new OffsetReads(context.state().store());
        PartitionCursor end = committed(context, reads, topics);
        GroupPartitionsPage[] page = {new GroupPartitionsPage(topics, assignments, end)};
        GroupOffsets offsets = context.state().offsets(groupId());
        if (offsets != null && offsets.overflow() != null) {
            OverflowView view =
                    OverflowView.of(offsets.overflow(), context.state().store());
            OverflowPaging paging = new OverflowPaging(view, context.image(), request(), max, visible);
            reads.finishWith(reader -> {
                page[0] = paging.merge(reader, page[0]);
                return 0;
            });
        }
        reads.load(context, later -> later.respond(reply(), page[0]), this::reject);
    }

    private PartitionCursor committed(DecisionContext context, OffsetReads reads, List<Committed> to) {
        GroupOffsets offsets = context.state().offsets(groupId());
        int room = max;
        if (offsets == null) {
            return PartitionCursor.START;
        }
        for (String name : offsets.topicsFrom(request().topic())) {
            if (!visible.test(name)) {
                continue;
            }
            if (room == 0) {
                return new PartitionCursor(name, 0);
            }
            Optional<TopicImage> topic = context.image().topic(name).filter(known -> offsets.has(name, known.id()));
            if (topic.isEmpty()) {
                continue; // the topic was just deleted
            }
            int from = request().firstPartitionOf(name);
            int count = topic.get().partitionCount();
            int last = (int) Math.min(count, (long) from + room);
            to.add(reads.readRange(offsets.of(name), topic.get(), from, last));
            if (last < count) {
                return new PartitionCursor(name, last);
            }
            room -= Math.max(1, last - from);
        }
        return PartitionCursor.START;
    }
}
