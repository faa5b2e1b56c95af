package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorCore;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.coordinator.Decision;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The group coordinator's state machine for one partition of {@code __consumer_offsets}: pure, single-threaded and
 * deterministic. Owned by the thread of the partition's shard.
 */
public final class GroupCore implements CoordinatorCore<GroupRecord, GroupRequest> {
    private final IdGenerator ids;
    private final GroupState state;
    private final DeadlineHeap deadlines = new DeadlineHeap();
    private final Consumer<String> cancelDeadline = deadlines::cancel;
    private final EndedTransactions ended = new EndedTransactions();
    private final OffsetExpiry expiry;
    private final IntConsumer rebalances;
    private long lastMs;

    public GroupCore(ConsumerProtocol consumerProtocol, GroupConfig config, IdGenerator ids) {
        this(consumerProtocol, config, ids, CoordinatorMemory.unlimited().open(), count -> {});
    }

    /** @param rebalances receives the number of rebalances that a step completed, if any, for metrics */
    GroupCore(
            ConsumerProtocol consumerProtocol,
            GroupConfig config,
            IdGenerator ids,
            MemoryAccount memory,
            IntConsumer rebalances) {
        this.rebalances = rebalances;
        this.ids = ids;
        this.state = new GroupState(consumerProtocol, config, memory);
        this.expiry = new OffsetExpiry(config);
    }

    @Override
    public void apply(GroupRecord record) {
        state.apply(record);
        state.updateAccount(cancelDeadline);
    }

    /** Starts a full session timeout for every member. */
    @Override
    public void onLoaded(long nowMs) {
        lastMs = Math.max(lastMs, nowMs);
        expiry.start(lastMs);
        for (Group group : state.groups()) {
            group.onLoaded(lastMs);
            deadlines.schedule(group.groupId(), group.nextDeadlineMs());
        }
    }

    @Override
    public List<DeferredResponse<?>> onUnload(Errors error) {
        DecisionContext context = newContext(ClusterImage.EMPTY, lastMs);
        List.copyOf(state.groups()).forEach(group -> group.failWaiting(context, error));
        return context.decision().responses();
    }

    /** Emits the minimal sequence of records that rebuilds this state. */
    public void snapshot(Consumer<GroupRecord> records) {
        state.snapshot(records);
    }

    @Override
    public Decision<GroupRecord, GroupRequest> decide(GroupRequest request, ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        request.decide(context);
        reschedule(request.groupId());
        return done(context);
    }

    /** Processes session timeouts, rebalance timeouts and offset expiry. */
    @Override
    public Decision<GroupRecord, GroupRequest> tick(ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        for (String groupId : deadlines.due(context.nowMs())) {
            state.group(groupId).ifPresent(group -> group.onDeadline(context));
            reschedule(groupId);
        }
        expiry.poll(context);
        return done(context);
    }

    /** Deletes the committed offsets of deleted topics. */
    public Decision<GroupRecord, GroupRequest> onTopicsDeleted(
            Collection<TopicImage> topics, ClusterImage image, long nowMs) {
        DecisionContext context = newContext(image, nowMs);
        Map<String, Uuid> deleted = new HashMap<>();
        topics.forEach(topic -> deleted.put(topic.name(), topic.id()));
        state.offsetsByGroup().forEach((groupId, offsets) -> {
            // Either set can be huge, but rarely both, so iterate over the smaller one.
            Collection<String> fewer = offsets.topicCount() < deleted.size() ? offsets.topics() : deleted.keySet();
            for (String topic : fewer) {
                if (deleted.containsKey(topic) && offsets.has(topic, deleted.get(topic))) {
                    context.removeOffsets(groupId, topic);
                }
            }
        });
        return context.decision();
    }

    @Override
    public long nextDeadlineMs() {
        return Math.min(deadlines.nextMs(), expiry.nextMs());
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
        return new DecisionContext(state, image, lastMs, ids, ended);
    }

    private Decision<GroupRecord, GroupRequest> done(DecisionContext context) {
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
