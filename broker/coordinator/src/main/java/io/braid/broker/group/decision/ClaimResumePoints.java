package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.PendingOffsets;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.TopicResumePoints.Owned;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ResumePointsResponse;
import io.braid.protocol.scan.ScanApis;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.Errors;

/** Processes ResumePoints: a member loads or replaces the points of its partitions, and becomes their owner. */
public final class ClaimResumePoints extends GroupCall<ResumePointsRequest, ResumePointsResponse> {
    /** Limits the product of points and ranges that one request combines. Beyond it, the points are dropped. */
    private static final long MAX_COST = 1 << 20;

    /** The OffsetCommit version whose validation rules apply. */
    private static final short COMMIT_VERSION = 9;

    private final String user;

    public ClaimResumePoints(ResumePointsRequest request, String user, Reply<ResumePointsResponse> reply) {
        super(request.groupId(), request, reply);
        this.user = user;
    }

    @Override
    public void decide(DecisionContext context) {
        TopicImage topic = context.image().topic(request().topicId()).orElse(null);
        Errors error = topic == null && !PatternSlots.isId(request().topicId())
                ? Errors.UNKNOWN_TOPIC_ID
                : check(context, topic);
        if (error != Errors.NONE) {
            context.fail(reply(), error);
        } else if (request().replace()) {
            replace(context);
        } else if (topic == null) {
            loadSlots(context);
        } else {
            load(context, topic);
        }
    }

    /** @param topic null for the slots of a pattern */
    private Errors check(DecisionContext context, TopicImage topic) {
        Group group = context.group(groupId()).orElse(null);
        if (group == null || (group.type() != GroupType.CONSUMER && group.type() != GroupType.CLASSIC)) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        String memberId = request().memberId();
        int epoch = request().memberEpoch();
        if (epoch < 0 || memberId.isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (request().partitions().end() > (topic == null ? PatternSlots.COUNT : topic.partitionCount())) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        Errors error = group.checkCommit(memberId, null, epoch, COMMIT_VERSION, context.nowMs());
        if (!(group instanceof ConsumerGroup assigned)) {
            return error; // the coordinator does not interpret a classic group's assignment
        }
        if (assigned.ownsSince(memberId, epoch, request().topicId(), request().partitions())) {
            return Errors.NONE;
        }
        return error == Errors.NONE ? Errors.FENCED_MEMBER_EPOCH : error;
    }

    private void load(DecisionContext context, TopicImage topic) {
        PendingOffsets pending = context.state().pending();
        RangeSet partitions = request().partitions();
        RangeSet unstable = pending.partitions(
                groupId(),
                topic,
                partitions,
                memberId -> !memberId.equals(request().memberId()));
        context.state().resumePoints().take(groupId(), topic.id(), unstable);
        List<ResumePoint> points = cutOut(context);
        points.forEach(point -> offer(context, point, request().memberId()));

        TopicOffsets committed = context.state().offsets(groupId(), topic.name(), topic.id());
        RangeSet withOffsets = unstable.union(pending.partitions(
                        groupId(), topic, partitions, request().memberId()::equals))
                .union(committed == null ? RangeSet.EMPTY : committed.occupied(partitions));
        int firstAdded = context.state().addedPartitions().first(context, groupId(), topic, user, true);
        if (firstAdded < topic.partitionCount()) {
            withOffsets = withOffsets.union(partitions.intersect(RangeSet.range(firstAdded, topic.partitionCount())));
        }
        if (context.image().restores().awaitsOffsets(topic)) {
            withOffsets = partitions; // The member's OffsetFetch then waits for the restored offsets.
        }
        context.respond(reply(), new ResumePointsResponse(Errors.NONE, points, withOffsets));
    }

    private void loadSlots(DecisionContext context) {
        PendingOffsets pending = context.state().pending();
        List<ResumePoint> points = cutOut(context);
        boolean unstable = pending.hasIn(
                groupId(),
                request().partitions(),
                memberId -> !memberId.equals(request().memberId()));
        points = unstable ? List.of() : points;
        points.forEach(point -> offer(context, point, request().memberId()));
        boolean hasOffsets = context.state().offsets(groupId()) != null || pending.has(groupId());
        context.respond(
                reply(),
                new ResumePointsResponse(
                        Errors.NONE, points, hasOffsets ? request().partitions() : RangeSet.EMPTY));
    }

    private void replace(DecisionContext context) {
        long ranges = request().points().stream()
                .mapToLong(point -> point.partitions().rangeCount())
                .sum();
        List<ResumePoint> points =
                isAffordable(request().points().size(), ranges) ? request().points() : List.of();
        RangeSet free = request().partitions();
        for (ResumePoint point : points) {
            if (!point.partitions().minus(free).isEmpty()) {
                context.fail(reply(), Errors.INVALID_REQUEST);
                return;
            }
            free = free.minus(point.partitions());
        }
        cutOut(context);
        for (ResumePoint point : points) {
            if (point.exceptions().rangeCount() <= ScanApis.MAX_EXCEPTIONS
                    && point.positions().size() <= ScanApis.MAX_POSITIONS) {
                offer(context, point, request().memberId());
            }
        }
        context.respond(reply(), new ResumePointsResponse());
    }

    /** Removes the requested partitions from the stored points, and returns the removed parts. */
    private List<ResumePoint> cutOut(DecisionContext context) {
        RangeSet partitions = request().partitions();
        Set<Owned> taken =
                context.state().resumePoints().take(groupId(), request().topicId(), partitions);
        List<ResumePoint> parts = new ArrayList<>();
        if (isAffordable(taken.size(), 0)) {
            for (Owned owned : taken) {
                ResumePoint point = owned.advanced || context.state().pending().has(groupId())
                        ? owned.point.withFences(List.of())
                        : owned.point;
                offer(context, part(point, point.partitions().minus(partitions)), owned.memberId);
                parts.add(part(point, point.partitions().intersect(partitions)));
            }
        }
        return parts;
    }

    private boolean isAffordable(int points, long moreRanges) {
        return points * (request().partitions().rangeCount() + moreRanges) <= MAX_COST;
    }

    private static ResumePoint part(ResumePoint point, RangeSet partitions) {
        return new ResumePoint(
                partitions,
                point.positions(),
                point.exceptions().intersect(partitions),
                point.namedExceptions().in(partitions),
                point.fences());
    }

    private void offer(DecisionContext context, ResumePoint point, String memberId) {
        context.state()
                .resumePoints()
                .offer(groupId(), request().topicId(), new Owned(point, memberId), user, context.nowMs());
    }
}
