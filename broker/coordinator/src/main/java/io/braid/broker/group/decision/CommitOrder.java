package io.braid.broker.group.decision;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.OffsetLookup;
import io.braid.broker.group.OverflowTopic;
import io.braid.broker.group.StoredOffsets;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetPending;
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
    /** The result of {@link #latestMs} if the committed offset must be loaded first. */
    static final long UNKNOWN = Long.MIN_VALUE;

    private CommitOrder() {}

    /** Returns the commit time for a non-transactional offset, which orders it after all pending offsets. */
    static long ofPlainCommit(DecisionContext context, String groupId, TopicImage topic, int partition) {
        long latestMs = context.state().pending().latestCommitMs(groupId, topic.name(), topic.id(), partition);
        return Math.max(context.nowMs(), latestMs + 1);
    }

    /**
     * Returns the commit time for a transactional offset, which also orders it after the committed offset, or
     * {@link #UNKNOWN}.
     */
    static long ofPendingCommit(
            DecisionContext context, OffsetLookup lookup, String groupId, TopicImage topic, int partition) {
        TopicOffsets committed = context.state().offsets(groupId, topic.name(), topic.id());
        return latestMs(lookup, committed, partition, ofPlainCommit(context, groupId, topic, partition));
    }

    /**
     * Returns the later of {@code atLeastMs} and the commit time of a partition's offset, or {@link #UNKNOWN}. The bound
     * of a stored offset's page usually makes its value unnecessary.
     *
     * @param topic null if the group has no offsets for the topic
     */
    static long latestMs(OffsetLookup lookup, TopicOffsets topic, int partition, long atLeastMs) {
        if (topic == null || !topic.has(partition)) {
            return atLeastMs;
        }
        if (topic instanceof StoredOffsets stored && stored.page(partition).maxCommitMs() <= atLeastMs) {
            return atLeastMs;
        }
        if (topic instanceof OverflowTopic overflow && overflow.maxCommitMs() <= atLeastMs) {
            return atLeastMs;
        }
        if (!lookup.knows(topic, partition)) {
            return UNKNOWN;
        }
        CommittedOffset current = lookup.current(topic, partition);
        return current == null ? atLeastMs : Math.max(atLeastMs, current.commitMs());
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
