package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorCore;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.EndedTransactions;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetStore;
import io.braid.broker.group.OverflowScans;
import io.braid.broker.group.StoredOffsets;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The group coordinator's state machine for one partition of {@code __consumer_offsets}: pure, single-threaded and
 * deterministic. Owned by the thread of the partition's shard.
 */
public final class GroupCore implements CoordinatorCore<GroupRecord, GroupRequest> {
    private final Supplier<Uuid> ids;
    private final GroupState state;
    private final DeadlineHeap deadlines = new DeadlineHeap();
    private final Consumer<String> cancelDeadline = deadlines::cancel;
    private final EndedTransactions ended = new EndedTransactions();
    private final OffsetExpiry expiry;
    private final GroupCheckpoints checkpoints;
    private final IntConsumer rebalances;
    private Consumer<OffsetCommitted> commits = record -> {};
    private long lastMs;

    /** @param rebalances receives the number of rebalances that a step completed, if any, for metrics */
    public GroupCore(
            GroupProtocols protocols,
            GroupConfig config,
            Supplier<Uuid> ids,
            MemoryAccount memory,
            OffsetStore store,
            IntConsumer rebalances) {
        this.rebalances = rebalances;
        this.ids = ids;
        this.state = new GroupState(protocols, config, memory, store);
        this.checkpoints = new GroupCheckpoints(state, new KafkaLayout(protocols));
        this.expiry = new OffsetExpiry(config);
    }

    /** Passes each offset that a later decision commits to a listener, which must not call this core. */
    public GroupCore notifying(Consumer<OffsetCommitted> listener) {
        commits = listener;
        return this;
    }

    @Override
    public void apply(GroupRecord record) {
        state.apply(record);
        state.updateAccount(cancelDeadline);
    }

    @Override
    public List<Computation<GroupRequest>> onReplayed() {
        List<Computation<GroupRequest>> flushes = new ArrayList<>();
        state.store().poll(lastMs, flushes::add);
        return flushes;
    }

    @Override
    public Optional<Computation<GroupRequest>> restore(boolean discard) {
        return Optional.of(checkpoints.restore(discard));
    }

    @Override
    public Optional<CoordinatorPosition> restoredPosition() {
        return checkpoints.restoredPosition();
    }

    @Override
    public Optional<Function<CoordinatorPosition, Computation<GroupRequest>>> checkpoint(
            long newRecords, ClusterImage image) {
        boolean possible = !expiry.isScanning() && state.sweeps().isFinished();
        return possible ? checkpoints.capture(newRecords) : Optional.empty();
    }

    @Override
    public long checkpointInterval() {
        return checkpoints.interval();
    }

    @Override
    public boolean isFlushBehind() {
        return state.store().isBehind();
    }

    /** Starts a full session timeout for every member. */
    @Override
    public void onLoaded(ClusterImage image, long nowMs) {
        lastMs = Math.max(lastMs, nowMs);
        expiry.start(lastMs);
        for (Group group : state.groups()) {
            group.onLoaded(image, lastMs);
            deadlines.schedule(group.groupId(), group.nextDeadlineMs());
        }
    }

    @Override
    public List<DeferredResponse<?>> onUnload(Errors error) {
        DecisionContext context = newContext(ClusterImage.EMPTY, lastMs);
        List.copyOf(state.groups()).forEach(group -> group.failWaiting(context, error));
        state.removals().failWaiting(context, error);
        state.store().close();
        return context.decision().responses();
    }

    @Override
    public CoordinatorDecision<GroupRecord, GroupRequest> decide(GroupRequest request, ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        if (request instanceof GroupCall<?, ?> call && state.removals().isDeleting(call.groupId())) {
            context.fail(call.reply(), Errors.COORDINATOR_LOAD_IN_PROGRESS);
        } else {
            request.decide(context);
            if (!state.starts().has(request.groupId())) {
                state.group(request.groupId()).ifPresent(group -> state.starts().onRequest(context, group));
            }
        }
        reschedule(request.groupId());
        return done(context);
    }

    /** Processes session timeouts, rebalance timeouts and offset expiry, and continues long tasks. */
    @Override
    public CoordinatorDecision<GroupRecord, GroupRequest> tick(ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        for (String groupId : deadlines.due(context.nowMs())) {
            state.group(groupId).ifPresent(group -> group.onDeadline(context));
            reschedule(groupId);
        }
        expiry.poll(context);
        state.removals().poll(context);
        state.copies().poll(context);
        state.overflowCopies().poll(context, GroupCore::copy);
        return done(context);
    }

    /** Removes the offsets of deleted topics instead, because replaying one could drop those of a recreated topic. */
    private static void copy(DecisionContext context, OverflowScans.Step step) {
        for (OffsetCommitted offset : step.offsets()) {
            if (context.image().topic(offset.topicId()).isPresent()) {
                context.rewrite(offset);
            } else {
                context.write(offset.tombstone());
            }
        }
    }

    /** Deletes the committed offsets of deleted topics. */
    public CoordinatorDecision<GroupRecord, GroupRequest> onTopicsDeleted(
            Collection<TopicImage> topics, ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        state.resumePoints().onTopicsDeleted(topics);
        Map<String, Uuid> deleted = new HashMap<>();
        topics.forEach(topic -> deleted.put(topic.name(), topic.id()));
        state.offsetsByGroup().forEach((groupId, offsets) -> {
            if (offsets.overflow() != null && offsets.overflow().onTopicsDeleted(deleted.size())) {
                state.sweeps().add(offsets.overflow());
            }
            // Either set can be huge, but rarely both, so iterate over the smaller one.
            Collection<String> fewer = offsets.topicCount() < deleted.size() ? offsets.topics() : deleted.keySet();
            for (String topic : fewer) {
                if (deleted.containsKey(topic) && offsets.indexed(topic, deleted.get(topic)) != null) {
                    if (offsets.of(topic) instanceof StoredOffsets stored) {
                        state.removals().add(stored);
                    } else {
                        context.removeHeapOffsets(groupId, topic);
                    }
                }
            }
        });
        state.removals().poll(context);
        return done(context);
    }

    @Override
    public long nextDeadlineMs() {
        long nextMs = Math.min(
                Math.min(deadlines.nextMs(), expiry.nextMs()), state.store().nextMs(lastMs));
        boolean stepDue = expiry.isScanDue()
                || state.removals().isDue()
                || state.copies().isDue()
                || state.sweeps().isDue()
                || state.overflowCopies().isDue();
        return stepDue ? Math.min(nextMs, lastMs) : nextMs;
    }

    /** Returns the groups, except those that have only offsets, which {@link #state} provides. */
    public Collection<Group> groups() {
        return state.groups();
    }

    @Override
    public GroupState state() {
        return state;
    }

    private DecisionContext newContext(ClusterImage image, long nowMs) {
        lastMs = Math.max(lastMs, nowMs);
        return new DecisionContext(state, image, lastMs, ids, ended, commits);
    }

    private CoordinatorDecision<GroupRecord, GroupRequest> done(DecisionContext context) {
        state.store().poll(lastMs, context::compute);
        state.updateAccount(cancelDeadline);
        if (context.rebalances() > 0) {
            rebalances.accept(context.rebalances());
        }
        return context.decision();
    }

    private void reschedule(String groupId) {
        state.onChanged(groupId);
        state.group(groupId).ifPresent(group -> deadlines.schedule(groupId, group.nextDeadlineMs()));
    }
}
