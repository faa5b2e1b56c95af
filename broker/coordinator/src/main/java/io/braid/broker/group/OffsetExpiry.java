package io.braid.broker.group;

import io.braid.broker.coordinator.KeySweep;

/**
 * Deletes expired offsets and offsets of deleted topics, and then groups that have nothing left (KIP-211). Scans a few
 * groups per poll, and every group once per interval. Owned by the core's thread.
 */
final class OffsetExpiry {
    private static final int GROUPS_PER_POLL = 200;

    private final GroupConfig config;
    private final KeySweep sweep;

    OffsetExpiry(GroupConfig config) {
        this.config = config;
        this.sweep = new KeySweep(config.offsetsCheckIntervalMs(), GROUPS_PER_POLL);
    }

    void start(long nowMs) {
        sweep.start(nowMs);
    }

    long nextMs() {
        return sweep.nextMs();
    }

    void poll(DecisionContext context) {
        sweep.poll(context.nowMs(), context.state()::groupIds, groupId -> expire(context, groupId));
    }

    private void expire(DecisionContext context, String groupId) {
        GroupOffsets offsets = context.state().offsets(groupId);
        Group group = context.group(groupId).orElse(null);
        if (offsets != null) {
            offsets.forEach((name, topicId, partition, offset) -> {
                boolean topicDeleted = context.image().topic(topicId).isEmpty();
                boolean kept = context.state().pending().has(groupId, name, topicId, partition)
                        || (group != null && group.isSubscribedTo(topicId, name));
                if (topicDeleted || (!kept && isExpired(group, offset, context.nowMs()))) {
                    context.write(new OffsetRemoved(groupId, name, topicId, partition));
                }
            });
        }
        boolean nothingLeft = context.state().offsets(groupId) == null
                && !context.state().pending().has(groupId);
        if (group != null && group.isEmpty() && nothingLeft && !group.hasPendingMembers()) {
            group.remove(context);
        }
    }

    private boolean isExpired(Group group, CommittedOffset offset, long nowMs) {
        if (offset.expireMs() != CommittedOffset.NO_EXPIRY) {
            return (group == null || group.isEmpty()) && nowMs >= offset.expireMs();
        }
        long since = offset.commitMs();
        if (group != null && group.isEmpty()) {
            since = Math.max(since, group.emptySinceMs());
        }
        boolean mayExpire =
                group == null || group.isEmpty() || group.protocolType().equals("consumer");
        return mayExpire && nowMs - since >= config.offsetsRetentionMs();
    }
}
