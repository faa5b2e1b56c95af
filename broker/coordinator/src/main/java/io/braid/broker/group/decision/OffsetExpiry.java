package io.braid.broker.group.decision;

import io.braid.broker.coordinator.KeySweep;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupOffsets;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetBounds;
import io.braid.broker.group.OffsetPage;
import io.braid.broker.group.OverflowOffsets;
import io.braid.broker.group.OverflowScans;
import io.braid.broker.group.PageScans;
import io.braid.broker.group.StoredOffsets;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.image.RetentionPause;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Deletes expired offsets and offsets of deleted topics, and then groups that have nothing left (KIP-211). Scans a few
 * groups per poll, and every group once per interval. Reads a page of stored offsets only if its bounds show that one
 * may have expired. Owned by the core's thread.
 */
final class OffsetExpiry implements PageScans.Visitor {
    private static final int GROUPS_PER_POLL = 200;

    // The sweeps of an overflow are spaced out by its size, up to a fraction of the retention time.
    private static final long SWEEP_PAUSE_MS_PER_OFFSET = 50;
    private static final int MIN_SWEEPS_PER_RETENTION = 8;

    private final GroupConfig config;
    private final KeySweep sweep;
    private final PageScans scans = new PageScans(this);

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

    /** Returns whether any page may have incomplete lower bounds. */
    boolean isScanning() {
        return !scans.isFinished();
    }

    boolean isScanDue() {
        return scans.isDue();
    }

    void poll(DecisionContext context) {
        sweep.poll(context.nowMs(), context.state()::keys, groupId -> expire(context, groupId));
        scans.poll(context);
        context.state().sweeps().poll(context, this::sweep);
    }

    private void expire(DecisionContext context, String groupId) {
        GroupOffsets offsets = context.state().offsets(groupId);
        if (offsets != null) {
            offsets.forEachOnHeap((name, topicId, partition, offset) -> {
                if (context.image().topic(topicId).isEmpty()
                        || isExpired(context, groupId, name, topicId, partition, offset)) {
                    context.write(new OffsetRemoved(groupId, name, topicId, partition));
                }
            });
            offsets.stored().forEach(topic -> check(context, topic));
            if (offsets.overflow() != null && isSweepDue(context, offsets)) {
                context.state().sweeps().add(offsets.overflow());
            }
        }
        removeIfUnused(context, groupId);
        context.state().addedPartitions().expire(context, groupId);
    }

    private void check(DecisionContext context, StoredOffsets topic) {
        Group group = context.group(topic.groupId()).orElse(null);
        if (context.image().topic(topic.topicId()).isEmpty()) {
            context.state().removals().add(topic);
        } else if (group == null || !group.isSubscribedTo(topic.topicId(), topic.name())) {
            for (OffsetPage page : topic.pages()) {
                if (mayHaveExpired(group, page, context.nowMs())) {
                    scans.add(topic, page);
                }
            }
        }
    }

    private boolean mayHaveExpired(Group group, OffsetBounds bounds, long nowMs) {
        boolean oldCommit =
                bounds.minCommitMs() != OffsetBounds.NO_BOUND && isPastRetention(group, bounds.minCommitMs(), nowMs);
        return oldCommit || isPastExpiry(group, bounds.minExpireMs(), nowMs);
    }

    private boolean isSweepDue(DecisionContext context, GroupOffsets offsets) {
        OverflowOffsets overflow = offsets.overflow();
        long pauseMs = Math.min(
                overflow.size() * SWEEP_PAUSE_MS_PER_OFFSET, config.offsetsRetentionMs() / MIN_SWEEPS_PER_RETENTION);
        return context.nowMs() - overflow.sweptMs() >= pauseMs
                && (overflow.mayHaveDeletedTopics()
                        || offsets.canIndex(overflow.size())
                        || mayHaveExpired(context.group(overflow.groupId()).orElse(null), overflow, context.nowMs()));
    }

    /** Removes the obsolete offsets of one step, and ends the overflow if it is no longer needed. */
    private void sweep(DecisionContext context, OverflowScans.Step step) {
        GroupState state = context.state();
        OverflowOffsets overflow = step.overflow();
        String groupId = overflow.groupId();
        if (step.first()) {
            overflow.onSweepStart(context.nowMs());
        }
        List<OffsetCommitted> kept = new ArrayList<>();
        for (OffsetCommitted one : step.offsets()) {
            if (state.removals().isDeleting(groupId)
                    || context.image().topic(one.topicId()).isEmpty()
                    || isExpired(context, groupId, one.topic(), one.topicId(), one.partition(), one.offset())) {
                context.write(one.tombstone());
            } else {
                overflow.keep(one.offset());
                kept.add(one);
            }
        }
        if (step.last() && state.store().contains(overflow)) {
            // A snapshot that has already copied the index would miss offsets that move there.
            boolean movable = step.first()
                    && state.overflowCopies().isFinished()
                    && state.offsets(groupId).canIndex(kept.size())
                    && !state.memory().isNodeNearlyFull();
            if (movable || !overflow.isOccupied()) {
                state.endOverflow(overflow, kept);
            }
        }
        removeIfUnused(context, groupId);
    }

    @Override
    public void onPageStart(OffsetPage page) {
        page.resetLowerBounds();
    }

    @Override
    public void visit(DecisionContext context, StoredOffsets topic, OffsetPage page, int slot, CommittedOffset offset) {
        if (isExpired(context, topic.groupId(), topic.name(), topic.topicId(), page.partition(slot), offset)) {
            context.write(topic.tombstone(page.partition(slot)));
            removeIfUnused(context, topic.groupId());
        } else {
            page.cover(offset);
        }
    }

    private static void removeIfUnused(DecisionContext context, String groupId) {
        if (context.state().offsets(groupId) == null
                && !context.state().pending().has(groupId)) {
            context.group(groupId)
                    .filter(group -> group.isEmpty() && !group.hasPendingMembers() && !group.usesQueues())
                    .ifPresent(group -> group.remove(context));
        }
    }

    private boolean isExpired(
            DecisionContext context,
            String groupId,
            String topic,
            Uuid topicId,
            int partition,
            CommittedOffset offset) {
        Group group = context.group(groupId).orElse(null);
        boolean old = !offset.hasExpiryTime()
                ? isPastRetention(group, offset.commitMs(), context.nowMs())
                : isPastExpiry(group, offset.expireMs(), context.nowMs());
        return old
                && !RetentionPause.coversCluster(context.image())
                && !context.state().pending().has(groupId, topic, topicId, partition)
                && (group == null || !group.isSubscribedTo(topicId, topic));
    }

    private static boolean isPastExpiry(Group group, long expireMs, long nowMs) {
        return (group == null || group.isEmpty()) && nowMs >= expireMs;
    }

    private boolean isPastRetention(Group group, long commitMs, long nowMs) {
        long since = commitMs;
        if (group != null && group.isEmpty()) {
            since = Math.max(since, group.emptySinceMs());
        }
        boolean mayExpire = group == null || group.isEmpty() || group.knowsSubscriptions();
        return mayExpire && nowMs - since >= config.offsetsRetentionMs();
    }
}
