package io.braid.broker.group.consumer;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.controller.Limits;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * A consumer group whose partitions the broker assigns (KIP-848). Adds regular expressions and classic members to the
 * shared state; {@link GroupUpdater} makes the decisions. Owned by the core's thread.
 */
final class ServerAssignedGroup extends AssignedGroup {
    /** The status of regular expression resolution; not persisted. */
    static final class RegexState {
        boolean resolving;

        /** The image of the last regex resolution, or null if there was none. */
        ClusterImage resolvedOn;

        /** Whether the permissions of all regex subscribers were known at that time. */
        boolean resolvedForAll;

        /** The {@link #slotThreshold} of the last resolution that was started. */
        int slotThreshold = SlotMembers.NEVER;

        /** The matches by expression and principal. */
        final Map<String, Map<String, List<String>>> matchesByPrincipal = new HashMap<>();

        /** Expressions whose latest matches did not fit in memory. */
        final Set<String> tooLarge = new HashSet<>();

        /** The subset whose matches did not fit in a log entry, which more memory would not fix. */
        final Set<String> unstorable = new HashSet<>();
    }

    private final ConsumerGroupConfig config;

    // Persistent state.
    private final TreeMap<String, List<String>> regexTopics = new TreeMap<>();

    // Transient state, lost on restart.
    private final RegexSubscribers regexSubscribers = new RegexSubscribers();
    private final SlotMembers slots = new SlotMembers();
    private final UnconfirmedPartitions unconfirmed = new UnconfirmedPartitions();
    private final RegexState regexState = new RegexState();

    ServerAssignedGroup(String groupId, ConsumerGroupConfig config) {
        super(groupId, new Limits(config.maxSize(), config.inlineCost()));
        this.config = config;
    }

    @Override
    public GroupType type() {
        return GroupType.CONSUMER;
    }

    @Override
    public boolean isOversized() {
        return super.isOversized() || !regexState.tooLarge.isEmpty();
    }

    @Override
    public boolean isDeleted() {
        return super.isDeleted() && regexTopics.isEmpty();
    }

    @Override
    public boolean isSubscribedTo(Uuid topicId, String topicName) {
        return subscriptions().names().contains(topicName)
                || regexTopics.entrySet().stream()
                        .anyMatch(resolved -> SlotMembers.isSlots(resolved.getValue())
                                ? slots.compile(resolved.getKey())
                                        .filter(pattern -> pattern.matches(topicName))
                                        .isPresent()
                                : Collections.binarySearch(resolved.getValue(), topicName) >= 0);
    }

    @Override
    public boolean mayCommitSince(String memberId, int memberEpoch, TopicImage topic, int partition) {
        if (!PatternSlots.isId(slots.ownedKind())) {
            return super.mayCommitSince(memberId, memberEpoch, topic, partition);
        }
        int slot = PatternSlots.slotOf(topic.name(), partition);
        return ownsSince(memberId, memberEpoch, slots.ownedKind(), RangeSet.range(slot, slot + 1));
    }

    UnconfirmedPartitions unconfirmed() {
        return unconfirmed;
    }

    SlotMembers slots() {
        return slots;
    }

    /** Returns the number of matching topics from which the group assigns slots. All members must have the same pattern. */
    int slotThreshold() {
        boolean uniform =
                subscriptions().regexes().size() == 1 && subscriptions().names().isEmpty();
        return uniform ? slots.threshold() : SlotMembers.NEVER;
    }

    ConsumerGroupConfig config() {
        return config;
    }

    /** Returns the sorted matches of an expression, or null if it is not resolved yet. */
    List<String> regexTopics(String regex) {
        return regexTopics.get(regex);
    }

    /** Returns the matches that a principal may describe. */
    List<String> regexTopics(String regex, String principal) {
        Map<String, List<String>> ofReaders = regexState.matchesByPrincipal.getOrDefault(regex, Map.of());
        return ofReaders.getOrDefault(principal, regexTopics.get(regex));
    }

    /** Returns the resolved expressions in ascending order. */
    Collection<String> resolvedRegexes() {
        return regexTopics.keySet();
    }

    RegexSubscribers regexSubscribers() {
        return regexSubscribers;
    }

    /** Returns whether every regex subscriber has sent a heartbeat since the group was loaded. */
    boolean allPermissionsKnown() {
        return regexSubscribers.count() == subscriptions().regexMembers();
    }

    /** Returns the assignor that most members request, or else the broker's default. */
    @Override
    public String assignor() {
        return subscriptions().preferredAssignor().orElse(config.assignors().get(0));
    }

    /**
     * Returns whether the member subscribes to the topic by name, or by regular expression with permission to describe
     * it.
     */
    boolean subscribes(Member member, TopicImage topic) {
        MemberSubscription s = member.subscription();
        List<String> matched = s.regex().isEmpty() ? null : regexTopics.get(s.regex());
        return Collections.binarySearch(s.topics(), topic.name()) >= 0
                || (matched != null
                        && Collections.binarySearch(matched, topic.name()) >= 0
                        && regexSubscribers.mayDescribe(member.memberId(), topic.name()));
    }

    /** Returns a hash that changes when a subscribed topic is created, deleted, expanded or recreated. */
    @Override
    protected long hashOf(ClusterImage image) {
        long[] sum = new long[1];
        Consumer<String> add = name -> image.topic(name).ifPresent(t -> sum[0] += hashOfTopic(t));
        subscriptions().names().forEach(add);
        regexTopics
                .values()
                .forEach(topics -> topics.forEach(name -> {
                    if (!subscriptions().names().contains(name)) {
                        add.accept(name);
                    }
                }));
        return sum[0];
    }

    RegexState regexState() {
        return regexState;
    }

    @Override
    protected GroupUpdater updater(DecisionContext context) {
        return new GroupUpdater(this, context);
    }

    @Override
    protected GroupSettings settings(ClusterImage image) {
        return config.settingsOf(image, groupId());
    }

    @Override
    protected AssignmentRun newRun(ClusterImage image) {
        return AssignmentRun.of(this, image);
    }

    // ---- records

    @Override
    public void apply(ConsumerGroupRecord<?> record) {
        super.apply(record);
        record.ifOf(RecordTypes.REGEX, this::applyRegex);
    }

    private void applyRegex(String regex, List<String> topics) {
        footprint()
                .onPattern(regex, topics == null ? regexTopics.remove(regex) : regexTopics.put(regex, topics), topics);
        if (topics == null) {
            regexState.tooLarge.remove(regex);
            regexState.unstorable.remove(regex);
            regexState.matchesByPrincipal.remove(regex);
        }
    }

    @Override
    protected void onMemberChanged(Member before, Member now) {
        slots.onMemberChanged(before, now);
        if (before != null && now == null) {
            regexSubscribers.remove(before.memberId());
            unconfirmed.remove(before.memberId());
        }
    }

    @Override
    public void snapshot(Consumer<GroupRecord> records) {
        super.snapshot(records);
        regexTopics.forEach((regex, topics) -> records.accept(record(RecordTypes.REGEX, regex, topics)));
    }

    @Override
    public void remove(DecisionContext context) {
        for (String regex : List.copyOf(regexTopics.keySet())) {
            context.write(record(RecordTypes.REGEX, regex, null));
        }
        super.remove(context);
    }

    // ---- classic protocol members

    @Override
    public JoinGroupResponseData classicJoin(DecisionContext context, JoinGroupRequestData request, RequestInfo from) {
        return new ClassicMembers(this, context).join(request, from);
    }

    @Override
    public SyncGroupResponseData classicSync(DecisionContext context, SyncGroupRequestData request) {
        return new ClassicMembers(this, context).sync(request);
    }

    @Override
    public Errors classicHeartbeat(DecisionContext context, HeartbeatRequestData request) {
        return new ClassicMembers(this, context).heartbeat(request);
    }

    @Override
    public Errors classicLeave(DecisionContext context, MemberIdentity identity) {
        return new ClassicMembers(this, context).leave(identity);
    }
}
