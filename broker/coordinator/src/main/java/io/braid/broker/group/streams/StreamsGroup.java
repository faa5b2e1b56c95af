package io.braid.broker.group.streams;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.AssignedGroup;
import io.braid.broker.group.consumer.AssignmentRun;
import io.braid.broker.group.consumer.GroupSettings;
import io.braid.broker.group.consumer.Member;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.controller.Limits;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.RangeSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.protocol.Errors;

/**
 * A streams group (KIP-1071). Adds the topology and the members' instances to the shared state, whose partitions are
 * {@link Tasks} here; {@link StreamsUpdater} makes the decisions. Owned by the core's thread.
 */
final class StreamsGroup extends AssignedGroup {
    /** The estimated heap usage in addition to that of a consumer group, without the topology and the instances. */
    static final int GROUP_BYTES = 1500;

    /** The highest number of members and task copies that are assigned on the core's thread. */
    private static final int INLINE_COST = 1024;

    private final StreamsGroupConfig config;

    // Persistent state.
    private StreamsTopology topology = StreamsTopology.NONE;
    private final Instances instances;

    // Derived from the metadata; the plan is null until the first use.
    private TaskPlan plan;
    private long hashedVersion;
    private long topicsHash;

    // Transient state, lost on restart.
    private final InternalTopics internalTopics = new InternalTopics();
    private final Set<String> unacknowledged = new HashSet<>();
    private String shutdownClient;

    StreamsGroup(String groupId, StreamsGroupConfig config) {
        super(groupId, new Limits(config.maxSize(), INLINE_COST));
        this.config = config;
        this.instances = new Instances(groupId);
    }

    @Override
    public GroupType type() {
        return GroupType.STREAMS;
    }

    @Override
    public String assignor() {
        return "sticky";
    }

    @Override
    public String stateName() {
        // Without a plan, an assignment without tasks shows that the previous coordinator found a problem.
        boolean ready = plan != null
                ? plan.isReady()
                : epoch() > assignmentEpoch()
                        || members().stream()
                                .anyMatch(member -> !target(member.memberId()).isEmpty());
        return ready || isEmpty() ? super.stateName() : "NotReady";
    }

    @Override
    public boolean knowsSubscriptions() {
        return true;
    }

    @Override
    public boolean isSubscribedTo(Uuid topicId, String topicName) {
        return !isEmpty() && topology.readerOf(topicName) >= 0;
    }

    @Override
    public Set<String> subscribedNames() {
        return topology.inputNames();
    }

    @Override
    public long bytes() {
        return super.bytes() + GROUP_BYTES + topology.bytes() + instances.bytes();
    }

    StreamsGroupConfig config() {
        return config;
    }

    StreamsTopology topology() {
        return topology;
    }

    Instances instances() {
        return instances;
    }

    InternalTopics internalTopics() {
        return internalTopics;
    }

    /** Returns the mutable set of the members that have not yet reported all tasks that they were given. */
    Set<String> unacknowledged() {
        return unacknowledged;
    }

    /** Returns the client that asked the entire application to shut down. The request lasts until the group is empty. */
    Optional<String> shutdownClient() {
        return Optional.ofNullable(shutdownClient);
    }

    void requestShutdown(String client) {
        shutdownClient = shutdownClient().orElse(client);
    }

    /** Returns the plan for an image. It is computed again only if a topic of the topology has changed. */
    TaskPlan plan(ClusterImage image) {
        if (plan == null || hashedVersion != image.version()) {
            long hash = 0;
            for (String name : topology.topics()) {
                hash += image.topic(name).map(topic -> hashOfTopic(topic)).orElse(0L);
            }
            if (plan == null || hash != topicsHash) {
                plan = TaskPlan.of(topology, image);
                internalTopics.onPlanChanged();
                instances.onTopicsChanged();
            }
            topicsHash = hash;
            hashedVersion = image.version();
        }
        return plan;
    }

    // ---- assignment

    @Override
    protected StreamsUpdater updater(DecisionContext context) {
        return new StreamsUpdater(this, context);
    }

    @Override
    protected GroupSettings settings(ClusterImage image) {
        return config.settingsOf(image, groupId());
    }

    @Override
    protected long hashOf(ClusterImage image) {
        return plan(image).isReady() ? topicsHash + config.standbyReplicasOf(image, groupId()) : 0;
    }

    @Override
    protected AssignmentRun newRun(ClusterImage image) {
        StickyTaskAssignor.Input input = new StickyTaskAssignor.Input(
                members().stream()
                        .map(Member::memberId)
                        .map(id -> new StickyTaskAssignor.Candidate(
                                id, instances.of(id).processId(), target(id)))
                        .toList(),
                plan(image).taskCounts(),
                topology.subtopologies().stream()
                        .map(subtopology -> !subtopology.changelogs().isEmpty())
                        .toList(),
                config.standbyReplicasOf(image, groupId()));
        return new AssignmentRun(this, input.cost(), () -> StickyTaskAssignor.assign(input));
    }

    @Override
    protected Function<ClusterImage, PartitionSet> partitionsOf(PartitionSet assigned) {
        StreamsTopology current = topology;
        return image -> {
            Map<Uuid, RangeSet> partitions = new HashMap<>();
            current.forEachInput(Tasks.actives(assigned), image, (topic, ranges) -> partitions.put(topic.id(), ranges));
            return PartitionSet.of(partitions);
        };
    }

    @Override
    protected Uuid assignmentKey(TopicImage topic) {
        return Tasks.active(topology.readerOf(topic.name()));
    }

    // ---- offsets

    /**
     * Serves every caller. A stream thread may fetch offsets before it learns that its session has ended, and an error
     * would stop it. Its commits are still rejected.
     */
    @Override
    public Errors checkFetch(String memberId, int memberEpoch, long nowMs) {
        return Errors.NONE;
    }

    // ---- records

    @Override
    public void apply(ConsumerGroupRecord<?> record) {
        super.apply(record);
        record.ifOf(StreamsRecordTypes.INSTANCE, instances::put);
        record.ifOf(StreamsRecordTypes.TOPOLOGY, (none, changed) -> {
            topology = Objects.requireNonNullElse(changed, StreamsTopology.NONE);
            plan = null;
        });
    }

    @Override
    protected void onMemberChanged(Member before, Member now) {
        if (before != null && now == null) {
            unacknowledged.remove(before.memberId());
            if (memberCount() == 1) {
                shutdownClient = null;
            }
        } else if (before != null && !before.assigned().equals(now.assigned())) {
            instances.onTasksChanged(now.memberId());
        }
    }

    private boolean hasTopology() {
        return !topology.subtopologies().isEmpty();
    }

    @Override
    public boolean isDeleted() {
        return super.isDeleted() && !hasTopology() && instances.all().isEmpty();
    }

    @Override
    public void snapshot(Consumer<GroupRecord> records) {
        if (hasTopology()) {
            records.accept(record(StreamsRecordTypes.TOPOLOGY, "", topology));
        }
        super.snapshot(records);
        instances
                .all()
                .forEach((memberId, instance) ->
                        records.accept(record(StreamsRecordTypes.INSTANCE, memberId, instance)));
    }

    @Override
    public void remove(DecisionContext context) {
        context.write(record(StreamsRecordTypes.TOPOLOGY, "", null));
        super.remove(context);
    }

    /** Lets an administrator remove a static member by its instance id. */
    @Override
    public Errors classicLeave(DecisionContext context, MemberIdentity identity) {
        Member member = identity.groupInstanceId() == null ? null : memberOfInstance(identity.groupInstanceId());
        if (member == null || !identity.memberId().isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        updater(context).remove(List.of(member));
        return Errors.NONE;
    }
}
