package io.braid.broker.group;

import io.braid.image.TopicImage;

/**
 * Orders a group's commits for one partition by log position. When a transaction commits, its offset takes effect unless the group
 * has an offset that was written later.
 *
 * <p>The order is stored in {@link CommittedOffset#commitMs}, which acts as a logical clock: a commit gets the current time, raised
 * above the time of every commit that it competes with. Unlike record offsets, these values do not change when the coordinator
 * rewrites its log. Stateless.
 */
final class CommitOrder {
    private CommitOrder() {}

    /** Returns the commit time for a non-transactional offset, which orders it after all pending offsets. */
    static long ofPlainCommit(DecisionContext context, String groupId, TopicImage topic, int partition) {
        long latestMs = context.state().pending().latestCommitMs(groupId, topic.name(), topic.id(), partition);
        return Math.max(context.nowMs(), latestMs + 1);
    }

    /** Returns the commit time for a transactional offset, which also orders it after the committed offset. */
    static long ofPendingCommit(DecisionContext context, String groupId, TopicImage topic, int partition) {
        GroupOffsets offsets = context.state().offsets(groupId);
        CommittedOffset current = offsets == null ? null : offsets.get(topic.name(), topic.id(), partition);
        long commitMs = ofPlainCommit(context, groupId, topic, partition);
        return current == null ? commitMs : Math.max(commitMs, current.commitMs());
    }

    /** Returns whether the group's committed offset was written after the pending one. */
    static boolean isSuperseded(DecisionContext context, OffsetPending pending) {
        GroupOffsets offsets = context.state().offsets(pending.groupId());
        CommittedOffset current =
                offsets == null ? null : offsets.get(pending.topic(), pending.topicId(), pending.partition());
        return current != null && current.commitMs() > pending.offset().commitMs();
    }

    /**
     * Returns the offset to store when its transaction commits. A commit time in the future is reset to now, unless
     * another transaction has a pending offset for the partition. Without the reset, a clock that was once far ahead
     * would keep the offset from expiring.
     */
    static CommittedOffset onCommit(DecisionContext context, OffsetPending pending) {
        CommittedOffset offset = pending.offset();
        if (offset.commitMs() <= context.nowMs() || context.state().pending().hasCompetitor(pending)) {
            return offset;
        }
        return new CommittedOffset(
                offset.offset(), offset.leaderEpoch(), offset.metadata(), context.nowMs(), offset.expireMs());
    }
}
