package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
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

/** The state transitions of one consumer group. Used within one decision, on the core's thread. */
final class GroupUpdater {
    /** The wait before an assignment that did not fit in memory is computed again. */
    private static final long RETRY_ASSIGNMENT_MS = 5000;

    private final ServerAssignedGroup group;
    private final DecisionContext context;

    GroupUpdater(ServerAssignedGroup group, DecisionContext context) {
        this.group = group;
        this.context = context;
    }

    ServerAssignedGroup group() {
        return group;
    }

    DecisionContext context() {
        return context;
    }

    void write(ConsumerGroupRecord record) {
        context.write(record);
    }

    /** Returns whether there is memory to replace {@code before} (null for a new member) with this subscription. */
    boolean admits(Member before, String memberId, MemberSubscription subscription, String user) {
        group.transientState().user = user;
        if (before != null
                && before.memberId().equals(memberId)
                && before.subscription().equals(subscription)) {
            return true;
        }
        return admits(group.footprint().growth(before, memberId, subscription), before != null);
    }

    private boolean admits(long moreBytes, boolean existing) {
        return context.admits(
                group.groupId(), group.transientState().user, moreBytes, existing ? Growth.EXISTING : Growth.NEW);
    }

    /**
     * Rereads the group's settings and subscribed topics, once per image version. The cost is proportional to the
     * number of topics. Bumps the group epoch if the topics changed.
     */
    void refresh() {
        ClusterImage image = context.image();
        ServerAssignedGroup.TransientState pending = group.transientState();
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

    /** Starts resolving the regular expressions on a background thread if their matches may have changed. */
    void resolveRegexes() {
        ServerAssignedGroup.TransientState pending = group.transientState();
        if (!pending.resolving && RegexResolution.isNeeded(group, context.image())) {
            pending.resolving = true;
            context.compute(RegexResolution.of(
                    group, context.image(), context.memory().ceilingBytes() / GroupFootprint.ASSIGNED_TOPIC_BYTES));
        }
    }

    /**
     * Applies the result of a regular expression resolution.
     *
     * @param forAll whether the permissions of all regex subscribers were known
     */
    void onResolved(ClusterImage image, boolean forAll, Map<String, RegexResolution.Topics> topics) {
        ServerAssignedGroup.TransientState pending = group.transientState();
        pending.resolving = false;
        pending.resolvedOn = image;
        pending.resolvedForAll = forAll;
        boolean changed = false;
        for (Map.Entry<String, RegexResolution.Topics> entry : topics.entrySet()) {
            String regex = entry.getKey();
            RegexResolution.Topics now = entry.getValue();
            if (group.subscriptions().regexes().contains(regex) && admitsMatches(regex, now)) {
                for (Map.Entry<String, List<String>> reader : now.byPrincipal().entrySet()) {
                    changed |= !reader.getValue().equals(group.regexTopics(regex, reader.getKey()));
                }
                if (!now.all().equals(group.regexTopics(regex))) {
                    write(new RegexResolved(group.groupId(), regex, now.all()));
                    changed = true;
                }
                pending.matchesByPrincipal.put(regex, now.byPrincipal());
            }
        }
        if (changed) {
            bumpEpoch();
            assign();
        }
        // A heartbeat may have brought a newer image, a new expression or a new principal while this resolution was
        // running.
        if (pending.imageVersion > image.version() || RegexResolution.isNeeded(group, image)) {
            resolveRegexes();
        }
    }

    /** Returns whether the matches fit in memory. If not, the expression keeps its previous topics until the metadata changes. */
    private boolean admitsMatches(String regex, RegexResolution.Topics matches) {
        List<String> before = group.regexTopics(regex);
        long moreBytes = matches.truncated()
                ? context.memory().ceilingBytes() + 1
                : GroupFootprint.growthOfPattern(regex, before, matches.all());
        if (admits(moreBytes, before != null && !before.isEmpty())) {
            group.transientState().tooLarge.remove(regex);
            return true;
        }
        if (before == null) {
            write(new RegexResolved(group.groupId(), regex, List.of()));
        }
        group.transientState().tooLarge.add(regex);
        group.transientState().matchesByPrincipal.remove(regex); // the next resolution scans all topics
        return false;
    }

    void bumpEpoch() {
        write(new EpochChanged(group.groupId(), group.epoch() + 1, group.hashOf(context.image()), context.nowMs()));
    }

    /**
     * Computes the target assignment for the group epoch, inline or in the background, unless it already exists or is
     * being computed. Assignments are at least one assignment interval apart, so that changes in quick succession cause
     * one rebalance instead of several overlapping ones.
     */
    void assign() {
        ServerAssignedGroup.TransientState pending = group.transientState();
        if (group.epoch() == group.assignmentEpoch() || pending.assigning) {
            return;
        }
        long fromMs = pending.assignedMs + pending.assignmentIntervalMs;
        if (context.nowMs() < fromMs) {
            pending.assignMs = fromMs;
            return;
        }
        pending.assignMs = Group.NEVER;
        AssignmentRun run = AssignmentRun.of(group, context.image());
        if (run.cost() <= group.config().inlineCost()) {
            onAssigned(run, run.assign());
        } else {
            pending.assigning = true;
            context.compute(run);
        }
    }

    /**
     * Applies a computed target assignment. It may belong to an older epoch and include members that have left or were
     * replaced.
     */
    void onAssigned(AssignmentRun run, Map<String, PartitionSet> targets) {
        group.transientState().assigning = false;
        if (run.epoch() > group.assignmentEpoch()) { // false if the group was empty in the meantime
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
            group.transientState().assignedMs = context.nowMs() + RETRY_ASSIGNMENT_MS;
            return;
        }
        for (AssignmentInput.Candidate candidate : run.input().members()) {
            Member member = group.member(candidate.memberId());
            if (member == null && !candidate.instanceId().isEmpty()) {
                member = group.memberOfInstance(candidate.instanceId());
            }
            PartitionSet target = targets.get(candidate.memberId());
            if (!target.isEmpty()) {
                group.transientState().assignedMs = context.nowMs();
            }
            if (member != null && !target.equals(group.target(member.memberId()))) {
                write(new Targeted(group.groupId(), member.memberId(), target));
            }
        }
        write(new TargetsComplete(group.groupId(), run.epoch()));
        context.rebalanced();
    }

    /**
     * Moves a member one step toward its target assignment.
     *
     * @param owned the partitions that the member reports as owned, or null
     * @param subscriptionChanged whether to reconcile even if the member has reached its target
     */
    Member reconcile(Member member, PartitionSet owned, boolean subscriptionChanged) {
        if (member.state() == MemberState.STABLE && member.epoch() == group.assignmentEpoch() && !subscriptionChanged) {
            return member;
        }
        ClusterImage image = context.image();
        // The target may be older than the subscription. Deleted topics are dropped by the next target assignment.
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

    /** Removes members and releases their partitions. This may downgrade the group to a classic group. */
    void remove(List<Member> removed) {
        removed.forEach(this::removeMemberRecords);
        removeUnusedRegexes();
        bumpEpoch();
        if (group.isEmpty()) {
            write(new TargetsComplete(group.groupId(), group.epoch()));
            group.transientState().assignedMs = 0; // the next member need not wait for the assignment interval
        } else if (group.config().migration().downgrades()
                && group.subscriptions().classicMembers() == group.memberCount()) {
            ClassicConversion.downgrade(this);
        } else {
            assign();
        }
    }

    /** Writes one member's tombstones without bumping the epoch. */
    void removeMemberRecords(Member member) {
        String id = member.memberId();
        write(new Removed(ConsumerRecord.ASSIGNMENT, group.groupId(), id));
        if (group.hasTarget(id)) {
            write(new Removed(ConsumerRecord.TARGET, group.groupId(), id));
        }
        write(new Removed(ConsumerRecord.SUBSCRIPTION, group.groupId(), id));
    }

    void removeUnusedRegexes() {
        for (String regex : List.copyOf(group.resolvedRegexes())) {
            if (!group.subscriptions().regexes().contains(regex)) {
                write(new Removed(ConsumerRecord.REGEX, group.groupId(), regex));
            }
        }
    }
}
