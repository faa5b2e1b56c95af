package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.Group;
import io.braid.broker.group.Turn;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.ConsumerRecord.EpochChanged;
import io.braid.broker.group.consumer.ConsumerRecord.Reconciled;
import io.braid.broker.group.consumer.ConsumerRecord.RegexResolved;
import io.braid.broker.group.consumer.ConsumerRecord.Removed;
import io.braid.broker.group.consumer.ConsumerRecord.Targeted;
import io.braid.broker.group.consumer.ConsumerRecord.TargetsComplete;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Map;

/** The steps that a turn takes in one group. Used in one turn, on the core's thread. */
final class GroupTurn {
    /** The wait before an assignment that did not fit in memory is computed again. */
    private static final long RETRY_ASSIGNMENT_MS = 5000;

    private final ServerAssignedGroup group;
    private final Turn turn;

    GroupTurn(ServerAssignedGroup group, Turn turn) {
        this.group = group;
        this.turn = turn;
    }

    ServerAssignedGroup group() {
        return group;
    }

    Turn turn() {
        return turn;
    }

    void write(ConsumerGroupRecord record) {
        turn.write(record);
    }

    /** Returns whether there is memory for a member with this subscription in place of {@code before}, which is null for a new one. */
    boolean admits(Member before, String memberId, MemberSubscription subscription, String user) {
        group.pending().user = user;
        if (before != null
                && before.memberId().equals(memberId)
                && before.subscription().equals(subscription)) {
            return true;
        }
        return admits(group.footprint().growth(before, memberId, subscription), before != null);
    }

    private boolean admits(long moreBytes, boolean existing) {
        return turn.admits(group.groupId(), group.pending().user, moreBytes, existing ? Growth.EXISTING : Growth.NEW);
    }

    // ---- metadata

    /**
     * Looks at the topics and settings of the group if the image is another than last time: costs the topics subscribed
     * to, once a version. A change gives the group a new epoch.
     */
    void refresh() {
        ClusterImage image = turn.image();
        ServerAssignedGroup.Pending pending = group.pending();
        if (pending.imageVersion == image.version()) {
            return;
        }
        pending.imageVersion = image.version();
        GroupSettings settings = GroupSettings.of(image, group.groupId(), group.config());
        pending.sessionTimeoutMs = settings.sessionTimeoutMs();
        pending.heartbeatIntervalMs = settings.heartbeatIntervalMs();
        pending.assignmentIntervalMs = settings.assignmentIntervalMs();
        if (group.hashOf(image) != group.metadataHash()) {
            bumpEpoch();
        }
        resolveRegexes();
    }

    /** Has expressions looked up on another thread, if there are any that this image may change. */
    void resolveRegexes() {
        ServerAssignedGroup.Pending pending = group.pending();
        if (!pending.resolving && RegexResolution.isNeeded(group, turn.image())) {
            pending.resolving = true;
            turn.compute(RegexResolution.of(
                    group, turn.image(), turn.memory().ceilingBytes() / GroupFootprint.ASSIGNED_TOPIC_BYTES));
        }
    }

    /**
     * Expressions were looked up.
     *
     * @param forAll whether every member that asks by one had been heard
     */
    void onResolved(ClusterImage image, boolean forAll, Map<String, RegexResolution.Topics> topics) {
        ServerAssignedGroup.Pending pending = group.pending();
        pending.resolving = false;
        pending.resolvedOn = image;
        pending.resolvedForAll = forAll;
        boolean changed = false;
        for (Map.Entry<String, RegexResolution.Topics> entry : topics.entrySet()) {
            String regex = entry.getKey();
            RegexResolution.Topics now = entry.getValue();
            if (group.subscriptions().regexes().contains(regex) && admitsMatches(regex, now)) {
                for (Map.Entry<String, List<String>> reader : now.ofReaders().entrySet()) {
                    changed |= !reader.getValue().equals(group.regexTopics(regex, reader.getKey()));
                }
                if (!now.all().equals(group.regexTopics(regex))) {
                    write(new RegexResolved(group.groupId(), regex, now.all()));
                    changed = true;
                }
                pending.topicsOfReaders.put(regex, now.ofReaders());
            }
        }
        if (changed) {
            bumpEpoch();
            assign();
        }
        // A heartbeat that saw a newer image, or brought a new expression or another reader, found this look-up under
        // way.
        if (pending.imageVersion > image.version() || RegexResolution.isNeeded(group, image)) {
            resolveRegexes();
        }
    }

    /** Returns whether the matches fit in memory. If not, the expression keeps its previous topics until the metadata changes. */
    private boolean admitsMatches(String regex, RegexResolution.Topics matches) {
        List<String> before = group.regexTopics(regex);
        long moreBytes = matches.truncated()
                ? turn.memory().ceilingBytes() + 1
                : GroupFootprint.growthOfPattern(regex, before, matches.all());
        if (admits(moreBytes, before != null && !before.isEmpty())) {
            group.pending().tooLarge.remove(regex);
            return true;
        }
        if (before == null) {
            write(new RegexResolved(group.groupId(), regex, List.of()));
        }
        group.pending().tooLarge.add(regex);
        group.pending().topicsOfReaders.remove(regex); // the next resolution scans all topics
        return false;
    }

    // ---- epochs and targets

    void bumpEpoch() {
        write(new EpochChanged(group.groupId(), group.epoch() + 1, group.hashOf(turn.image()), turn.nowMs()));
    }

    /**
     * Makes the targets of the group's epoch, here or on another thread, unless they are made or being made. Members have some
     * time with one assignment before the next: what changes meanwhile is one rebalance, not several that overtake each other.
     */
    void assign() {
        ServerAssignedGroup.Pending pending = group.pending();
        if (group.epoch() == group.assignmentEpoch() || pending.assigning) {
            return;
        }
        long fromMs = pending.assignedMs + pending.assignmentIntervalMs;
        if (turn.nowMs() < fromMs) {
            pending.assignMs = fromMs;
            return;
        }
        pending.assignMs = Group.NEVER;
        AssignmentRun run = AssignmentRun.of(group, turn.image());
        if (run.cost() <= group.config().inlineCost()) {
            onAssigned(run, run.assign());
        } else {
            pending.assigning = true;
            turn.compute(run);
        }
    }

    /** Targets were made. They may be of an older epoch by now, and of members that are gone or were replaced. */
    void onAssigned(AssignmentRun run, Map<String, PartitionSet> targets) {
        group.pending().assigning = false;
        if (run.epoch() > group.assignmentEpoch()) { // not so if the group was empty in between
            complete(run, targets);
        }
        assign();
    }

    private void complete(AssignmentRun run, Map<String, PartitionSet> targets) {
        long moreBytes = 0;
        for (Map.Entry<String, PartitionSet> target : targets.entrySet()) {
            moreBytes += GroupFootprint.of(target.getValue()) - GroupFootprint.of(group.target(target.getKey()));
        }
        if (!admits(group.footprint().growthOfTargets(moreBytes), true)) {
            group.pending().assignedMs = turn.nowMs() + RETRY_ASSIGNMENT_MS;
            return;
        }
        for (AssignmentInput.Candidate candidate : run.input().members()) {
            Member member = group.member(candidate.memberId());
            if (member == null && !candidate.instanceId().isEmpty()) {
                member = group.memberOfInstance(candidate.instanceId());
            }
            PartitionSet target = targets.get(candidate.memberId());
            if (!target.isEmpty()) {
                group.pending().assignedMs = turn.nowMs();
            }
            if (member != null && !target.equals(group.target(member.memberId()))) {
                write(new Targeted(group.groupId(), member.memberId(), target));
            }
        }
        write(new TargetsComplete(group.groupId(), run.epoch()));
        turn.rebalanced();
    }

    // ---- members

    /**
     * Takes a member one step towards its target.
     *
     * @param owned what it says it has, or null
     * @param subscriptionChanged look even if the member has reached its target
     */
    Member reconcile(Member member, PartitionSet owned, boolean subscriptionChanged) {
        if (member.state() == MemberState.STABLE && member.epoch() == group.assignmentEpoch() && !subscriptionChanged) {
            return member;
        }
        ClusterImage image = turn.image();
        // A target may be older than the subscription. A topic that is gone leaves with the next target.
        PartitionSet target = group.target(member.memberId()).ofTopics(id -> {
            TopicImage topic = image.topic(id).orElse(null);
            return topic == null || group.subscribes(member, topic);
        });
        Member next = Reconciler.step(member, group.assignmentEpoch(), target, owned, group::free, subscriptionChanged);
        if (!next.equals(member)) {
            write(Reconciled.of(group.groupId(), next));
        }
        return next;
    }

    /** Takes members out; what they had is free. The group may be another afterwards: one of the classic protocol. */
    void remove(List<Member> gone) {
        gone.forEach(this::forget);
        forgetUnusedRegexes();
        bumpEpoch();
        if (group.isEmpty()) {
            write(new TargetsComplete(group.groupId(), group.epoch()));
            group.pending().assignedMs = 0; // whoever comes next has nobody to wait for
        } else if (group.config().migration().downgrades()
                && group.subscriptions().classicMembers() == group.memberCount()) {
            ClassicConversion.downgrade(this);
        } else {
            assign();
        }
    }

    /** Removes one member's records, and nothing else. */
    void forget(Member member) {
        String id = member.memberId();
        write(new Removed(ConsumerRecord.ASSIGNMENT, group.groupId(), id));
        if (group.hasTarget(id)) {
            write(new Removed(ConsumerRecord.TARGET, group.groupId(), id));
        }
        write(new Removed(ConsumerRecord.SUBSCRIPTION, group.groupId(), id));
    }

    void forgetUnusedRegexes() {
        for (String regex : List.copyOf(group.resolvedRegexes())) {
            if (!group.subscriptions().regexes().contains(regex)) {
                write(new Removed(ConsumerRecord.REGEX, group.groupId(), regex));
            }
        }
    }
}
